package dev.staffetta.memory;

import static dev.staffetta.memory.LargestMail.join;
import static dev.staffetta.memory.LargestMail.literal;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The largest input and the largest reply of each IMAP command, for an account that {@link
 * LargestMail} has filled. Run alone, they succeed in this order.
 */
final class ImapExchanges {
  private static final int MAX_LINE = 64 * 1024;
  private static final int MAX_LINE_BEFORE_LOGIN = 40 * 1024;

  /** So many replies of a quarter megabyte do not fit into the sockets' buffers. */
  private static final int PIPELINED = 4;

  private static final String STATUS = "(MESSAGES UNSEEN UIDNEXT SIZE HIGHESTMODSEQ MAILBOXID)";
  private static final String EVENTS = "(MessageNew MessageExpunge)";

  private final LineExchange.Protocol protocol;
  private final String user;
  private final String colleague;
  private final String login;
  private final List<LineExchange> all = new ArrayList<>();

  private ImapExchanges(int port, String user, String colleague) {
    this.protocol =
        new LineExchange.Protocol(
            port,
            "t |\\+ |\\* BYE |\\* OK \\[CAPABILITY",
            "[t*] OK ",
            // Of several clients that change one folder, all but the first find it changed.
            "(t NO|\\* BYE) \\[(UNAVAILABLE|LIMIT|NOTIFICATIONOVERFLOW|ALREADYEXISTS|NONEXISTENT"
                + "|HASCHILDREN)]");
    this.user = user;
    this.colleague = colleague;
    this.login = "LOGIN " + user + " " + SmallHeapNode.PASSWORD;
  }

  /**
   * Lists the exchanges.
   *
   * @param user administers the domain of the colleague
   */
  static List<LineExchange> of(int port, String user, String colleague) {
    ImapExchanges exchanges = new ImapExchanges(port, user, colleague);
    exchanges.addSessionCommands();
    exchanges.addFolderCommands();
    exchanges.addSearches();
    exchanges.addFetches();
    exchanges.addChanges();
    return List.copyOf(exchanges.all);
  }

  private void addSessionCommands() {
    String plain =
        Base64.getEncoder()
            .encodeToString(
                ("\0" + user + "\0" + SmallHeapNode.PASSWORD).getBytes(StandardCharsets.UTF_8));
    for (String command : List.of(login, "AUTHENTICATE PLAIN " + plain, "STARTTLS")) {
      all.add(
          protocol.exchange(
              firstWord(command), List.of(), List.of(padded(command, MAX_LINE_BEFORE_LOGIN))));
    }
    for (String command :
        List.of(
            "CAPABILITY",
            "NOOP",
            "NAMESPACE",
            "COMPRESS DEFLATE",
            "UNAUTHENTICATE",
            "CHECK",
            "CLOSE",
            "UNSELECT",
            "EXPUNGE",
            "UIDBATCHES 500")) {
      add(firstWord(command), "INBOX", padded(command));
    }
    add("LOGOUT", "", padded("LOGOUT"));
    expect("\\* BYE Logging out");
    add("IDLE", "INBOX", padded("IDLE"));
    expect("\\+ ");
    add("ENABLE", "", longest("ENABLE ", " ", i -> "a", ""));
    add("ID", "", "t ID (" + join(30, " ", i -> "\"a\" " + literal("v".repeat(4300))) + ")");
    add("a command that is never completed", "", "t ID (" + literal("v".repeat(130_000)) + " {1}");
    expect("\\+ ");
  }

  private void addFolderCommands() {
    String created = LargestMail.folderPath(998);
    String renamed = created.substring(0, created.length() - 1) + "g";
    for (String command :
        List.of(
            "CREATE " + created,
            "SUBSCRIBE " + created,
            "UNSUBSCRIBE " + created,
            "RENAME " + created + " " + renamed,
            "DELETE " + renamed,
            "STATUS INBOX " + STATUS,
            "GETQUOTAROOT INBOX",
            "SETQUOTA " + colleague + " (STORAGE 1000000)",
            "GETQUOTA " + colleague,
            "SETACL Empty " + colleague + " lr",
            "GETACL Empty",
            "LISTRIGHTS Empty " + colleague,
            "MYRIGHTS Empty",
            "DELETEACL Empty " + colleague)) {
      add(firstWord(command), "", padded(command));
    }
    add(
        "pipelined STATUS",
        "",
        repeated(30, "t STATUS " + LargestMail.folderPath(0) + " " + STATUS));
    add("SELECT of the most keywords", "", repeated(PIPELINED, "t SELECT Keywords"));
    all.add(
        protocol.exchange(
            "SELECT with the most known UIDs",
            List.of("t " + login, "t ENABLE QRESYNC"),
            List.of(longest("SELECT INBOX (QRESYNC (1 1 ", ",", ImapExchanges::odd, "))"))));
    add("LIST of all folders", "", "t LIST \"\" * RETURN (MYRIGHTS STATUS " + STATUS + ")");
    add("LIST of subscriptions", "", "t LIST (SUBSCRIBED RECURSIVEMATCH) \"\" *");
    add(
        "LIST with the most patterns",
        "",
        "t LIST \"\" (" + join(100, " ", i -> literal(i + "x".repeat(1280))) + ")");
    add("LSUB", "", repeated(PIPELINED, "t LSUB \"\" *"));
    add(
        "GETMETADATA of all",
        "",
        repeated(PIPELINED, "t GETMETADATA (DEPTH infinity) INBOX /private"));
    add(
        "GETMETADATA of the most names",
        "",
        longest("GETMETADATA INBOX (", " ", i -> "/shared/" + i, ")"));
    add("SETMETADATA", "", "t SETMETADATA INBOX (" + join(7, " ", LargestMail::annotation) + ")");
    add("NOTIFY of all folders", "", "t NOTIFY SET STATUS (personal " + EVENTS + ")");
    add(
        "NOTIFY with the most fields",
        "INBOX",
        longest(
            "NOTIFY SET (selected (MessageNew (BODY.PEEK[HEADER.FIELDS (",
            " ",
            i -> "a",
            ")]) MessageExpunge))"));
  }

  private void addSearches() {
    String mostKeys = join(9000, " ", i -> "BODY " + (char) ('a' + i % 26));
    add("SEARCH of all", "INBOX", repeated(PIPELINED, "t UID SEARCH ALL"));
    add("SEARCH with the most keys", "Empty", "t SEARCH " + mostKeys);
    add("SEARCH with the deepest keys", "Headers", longest("SEARCH ", "", i -> "NOT ", "ALL"));
    add("SEARCH for the longest text", "Empty", "t SEARCH TEXT " + literal("y".repeat(130_000)));
    add("SEARCH in an unknown charset", "Empty", padded("SEARCH CHARSET x ALL"));
    expect("t NO \\[BADCHARSET");
    add("ESEARCH of many folders", "", "t ESEARCH IN (subscribed mailboxes INBOX) ALL");
    add("SORT of all", "INBOX", "t SORT (SUBJECT FROM DATE) UTF-8 ALL");
    add("SORT with the most keys", "Empty", "t SORT (DATE) UTF-8 " + mostKeys);
    add("THREAD of all", "INBOX", "t THREAD REFERENCES UTF-8 ALL");
    add("THREAD with the most keys", "Empty", "t THREAD REFS UTF-8 " + mostKeys);
  }

  private void addFetches() {
    add("FETCH of the most keywords", "Keywords", "t FETCH 1:* FLAGS");
    add("FETCH of keywords and headers", "Keywords", "t FETCH 1:* (FLAGS BODY.PEEK[HEADER])");
    add("FETCH of keywords and envelopes", "Keywords", "t FETCH 1:* (FLAGS ENVELOPE)");
    add("FETCH of a few keyword lists", "Keywords", "t FETCH 1:8 (FLAGS RFC822.SIZE)");
    add("FETCH of all envelopes", "INBOX", "t FETCH 1:* FULL");
    add("FETCH of all messages", "Headers", "t FETCH 1:* BODY.PEEK[]");
    add("FETCH of all structures", "Headers", "t FETCH 1:* (ENVELOPE BODY BODYSTRUCTURE)");
    add("FETCH of one structure", "Headers", repeated(PIPELINED, "t FETCH 1 BODYSTRUCTURE"));
    add(
        "FETCH of the most ranges",
        "INBOX",
        longest("FETCH ", ",", ImapExchanges::oddInInbox, " UID"));
    add(
        "FETCH of the most fields",
        "Headers",
        longest("FETCH 1:* BODY.PEEK[HEADER.FIELDS.NOT (", " ", i -> "a", ")]"));
    add(
        "FETCH of the most headers",
        "Headers",
        longest("FETCH 1 (", " ", i -> "BODY.PEEK[HEADER]<" + i + ".99999>", ")"));
    add(
        "FETCH of the most parts",
        "Headers",
        longest("FETCH 1 (", " ", i -> "BODY.PEEK[]<" + i + ".20000>", ")"));
    add(
        "FETCH of the most absent parts",
        "INBOX",
        longest("FETCH 1:128 (", " ", i -> "BINARY.SIZE[" + (i + 2) + "]", ")"));
  }

  private void addChanges() {
    String absentUids =
        longest("", ",", i -> Integer.toString(1_000_000 + 2 * i), "").substring(2, 65_001);
    add("STORE that reports the most keywords", "Keywords", "t STORE 1:* +FLAGS (\\Answered)");
    add(
        "STORE of the most keywords",
        "Keywords",
        "t STORE 1 +FLAGS (" + LargestMail.keywords(0, 500) + ")");
    add("UID EXPUNGE", "INBOX", "t UID EXPUNGE " + absentUids);
    add("MOVE", "INBOX", "t UID MOVE " + absentUids + " Trash");
    add("COPY", "INBOX", "t UID COPY " + absentUids + " Trash");
    String largest = literal(LargestMail.message(LargestMail.MAX_MESSAGE_BYTES));
    add("APPEND of the largest message", "", "t APPEND Trash " + largest);
    add("REPLACE", "Trash", "t REPLACE 1 Trash " + largest);
    add(
        "APPEND with the most flags",
        "",
        longest("APPEND Trash (", " ", i -> Integer.toString(i, 36), ") {1000}"));
    expect("\\+ ");
  }

  /**
   * Adds an exchange of a client that has logged in.
   *
   * @param selected empty for no mailbox
   */
  private void add(String name, String selected, String... commands) {
    List<String> setup = new ArrayList<>(List.of("t " + login));
    List<String> sent = new ArrayList<>(List.of(commands));
    if (selected.equals("Keywords")) {
      // To have it selected takes memory, which only some of the sessions get.
      sent.add(0, "t SELECT " + selected);
    } else if (!selected.isEmpty()) {
      setup.add("t SELECT " + selected);
    }
    all.add(protocol.exchange(name, setup, sent));
  }

  /** Sets the success of the exchange that was added last. */
  private void expect(String regex) {
    all.add(all.remove(all.size() - 1).expecting(regex));
  }

  /** A command with as many items as fit into a line. */
  private static String longest(
      String head, String separator, IntFunction<String> item, String tail) {
    StringBuilder line = new StringBuilder("t ").append(head).append(item.apply(0));
    for (int i = 1; ; i++) {
      String next = separator + item.apply(i);
      if (line.length() + next.length() + tail.length() > MAX_LINE) {
        return line.append(tail).toString();
      }
      line.append(next);
    }
  }

  /** A command whose tag fills the line. The reply repeats the tag. */
  private static String padded(String command) {
    return padded(command, MAX_LINE);
  }

  private static String padded(String command, int length) {
    return "t"
        + String.valueOf(LineFlood.PADDING).repeat(length - 2 - command.length())
        + " "
        + command;
  }

  private static String[] repeated(int count, String command) {
    return Collections.nCopies(count, command).toArray(String[]::new);
  }

  private static String odd(int index) {
    return Integer.toString(2 * index + 1);
  }

  private static String oddInInbox(int index) {
    return odd(index % 8192);
  }

  private static String firstWord(String command) {
    return command.split(" ", 2)[0];
  }
}
