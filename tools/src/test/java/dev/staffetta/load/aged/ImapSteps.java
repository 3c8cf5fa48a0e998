package dev.staffetta.load.aged;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import dev.staffetta.client.ImapClient;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Every IMAP command on one account and node. Each step has its own session, and leaves the
 * messages as it found them.
 *
 * @param colleague an account with which INBOX is shared for a while
 */
record ImapSteps(
    StepRunner steps, FilledAccount account, ServerProcess node, FilledAccount colleague) {
  static final String NEW_MESSAGE = "Subject: new\r\n\r\nJust arrived.\r\n";
  static final String LITERAL = "{" + NEW_MESSAGE.length() + "+}\r\n" + NEW_MESSAGE;
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  /** Nearly as many as the nodes' heap allows. */
  private static final int COPIED = 90_000;

  /** The default of {@code mailboxes.max-messages-per-copy}. */
  private static final int MAX_COPIED = 200_000;

  private interface Dialogue {
    void run(ImapClient imap) throws Exception;
  }

  void run() throws IOException, InterruptedException {
    session();
    folders();
    fetch();
    search();
    sort();
    change();
    notifications();
    sharing();
  }

  /** The untagged responses to a command that must succeed. */
  static String reply(ImapClient imap, String command) throws IOException {
    return String.join("\n", imap.ok(command).untagged());
  }

  /** The sum of the numbers that follow a word in a reply. */
  static long sum(String word, String reply) {
    return Pattern.compile(word + " (\\d+)")
        .matcher(reply)
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .sum();
  }

  static long messagesIn(ImapClient imap, String folder) throws IOException {
    return sum("MESSAGES", reply(imap, "STATUS " + folder + " (MESSAGES)"));
  }

  private void session() throws IOException, InterruptedException {
    expect("SELECT INBOX", "* " + size() + " EXISTS");
    expect("EXAMINE INBOX (CONDSTORE)", "* " + size() + " EXISTS");
    expect("CAPABILITY", "IMAP4rev2");
    expect("ID NIL", "* ID");
    expect("NAMESPACE", "* NAMESPACE");
    for (String command :
        List.of("NOOP", "CHECK", "UNSELECT", "CLOSE", "COMPRESS DEFLATE", "LOGOUT")) {
      selected(command, imap -> imap.ok(command));
    }
    selected(
        "UNAUTHENTICATE, AUTHENTICATE, STARTTLS",
        imap -> {
          imap.ok("UNAUTHENTICATE");
          imap.ok("AUTHENTICATE PLAIN " + account.plainCredentials());
          imap.ok("UNAUTHENTICATE");
          imap.ok("STARTTLS");
        });
    loggedIn(
        "ENABLE UIDONLY",
        imap -> {
          imap.ok("ENABLE UIDONLY");
          imap.ok("SELECT INBOX");
          assertThat(reply(imap, "UID FETCH " + account.middle().uid() + " ENVELOPE"))
              .contains("UIDFETCH", account.middle().messageId());
        });
    loggedIn(
        "SELECT with QRESYNC from the beginning",
        imap -> {
          imap.ok("ENABLE QRESYNC");
          long validity = sum("UIDVALIDITY", reply(imap, "STATUS INBOX (UIDVALIDITY)"));
          assertThat(imap.count("SELECT INBOX (QRESYNC (" + validity + " 1))", " FETCH "))
              .isEqualTo(size());
        });
  }

  private void folders() throws IOException, InterruptedException {
    expectLines("LIST \"\" *", "* LIST", account.folders());
    expectLines("LSUB \"\" Folder*", "* LSUB", account.imported().folders().size() - 1);
    expectSum(
        "LIST \"\" * RETURN (CHILDREN MYRIGHTS STATUS (MESSAGES UNSEEN SIZE))",
        "MESSAGES",
        account.size());
    expectSum(
        "STATUS INBOX (UNSEEN SIZE DELETED HIGHESTMODSEQ)",
        "UNSEEN",
        account.countInInbox(message -> !message.isSeen()));
    withScratchFolder(
        "CREATE, RENAME, SUBSCRIBE, UNSUBSCRIBE, DELETE",
        imap -> {
          imap.ok("RENAME Scratch Renamed");
          imap.ok("SUBSCRIBE Renamed");
          assertThat(reply(imap, "LSUB \"\" Ren*")).contains("Renamed");
          imap.ok("UNSUBSCRIBE Renamed");
          imap.ok("RENAME Renamed Scratch");
        });
    loggedIn(
        "SETMETADATA, GETMETADATA",
        imap -> {
          imap.ok("SETMETADATA INBOX (/private/comment \"" + node.name() + "\")");
          assertThat(reply(imap, "GETMETADATA INBOX /private/comment")).contains(node.name());
        });
    loggedIn(
        "GETQUOTAROOT, GETQUOTA, SETQUOTA",
        imap -> {
          String root =
              Iterables.getLast(
                  Splitter.on(' ').split(imap.ok("GETQUOTAROOT INBOX").untagged().get(0)));
          assertThat(sum("STORAGE", reply(imap, "GETQUOTA " + root))).isPositive();
          assertThat(imap.command("SETQUOTA " + root + " (STORAGE 1)").tagged()).startsWith("NO");
        });
  }

  private void fetch() throws IOException, InterruptedException {
    AgedMessage middle = account.middle();
    expect(
        "FETCH " + (middle.number() + 1) + " (BODY.PEEK[] BINARY.PEEK[1] PREVIEW)", middle.text());
    expect(
        "UID FETCH " + middle.uid() + " (ENVELOPE EMAILID THREADID SAVEDATE)", middle.messageId());
    expect("FETCH * BODY.PEEK[]", Iterables.getLast(account.inbox()).text());
    expectLines("UID FETCH 1:* FLAGS (PARTIAL -1:-30)", " FETCH ", 30);
    expectLines(
        "UID FETCH 1:* (FLAGS INTERNALDATE RFC822.SIZE)",
        "\\Seen",
        account.countInInbox(AgedMessage::isSeen));
    expectLines(
        "FETCH 1:* (ENVELOPE BODYSTRUCTURE BODY.PEEK[])",
        AgedMessage.RARE_WORD,
        account.countInInbox(AgedMessage::hasRareWord));
    selected(
        "UIDBATCHES",
        imap -> {
          String batches = reply(imap, "UIDBATCHES 50000 1:2");
          assertThat(CharMatcher.is(':').countIn(batches)).isEqualTo(size() > 50_000 ? 2 : 1);
        });
  }

  private void search() throws IOException, InterruptedException {
    AgedMessage middle = account.middle();
    expectNumbers("UID SEARCH ALL", size());
    expectMatches("UNSEEN", message -> !message.isSeen());
    expectMatches("SINCE 1-Jan-2025", message -> message.date().getYear() >= 2025);
    expectMatches("SUBJECT " + middle.topic(), message -> message.thread() == middle.thread());
    expectMatches("BODY " + AgedMessage.RARE_WORD, AgedMessage::hasRareWord);
    expectMatches("HEADER Message-ID <" + middle.messageId() + ">", middle::equals);
    expectSum("ESEARCH IN (personal) RETURN (COUNT) UNDELETED", "COUNT", account.size());
    selected(
        "SEARCH RETURN (SAVE)",
        imap -> {
          imap.ok("SEARCH RETURN (SAVE) FLAGGED");
          assertThat(imap.count("FETCH $ FLAGS", "\\Flagged"))
              .isEqualTo(account.countInInbox(AgedMessage::isFlagged));
        });
  }

  private void sort() throws IOException, InterruptedException {
    expectSum(
        "UID SORT RETURN (MIN) (REVERSE ARRIVAL) UTF-8 ALL",
        "MIN",
        Iterables.getLast(account.originals()).uid());
    expectNumbers("SORT (SUBJECT DATE) UTF-8 ALL", size());
    expectNumbers("THREAD ORDEREDSUBJECT UTF-8 ALL", size());
    expectNumbers("THREAD REFERENCES UTF-8 ALL", size());
    expectNumbers("THREAD REFS UTF-8 FLAGGED", account.countInInbox(AgedMessage::isFlagged));
  }

  private void change() throws IOException, InterruptedException {
    selected(
        "STORE one, FETCH CHANGEDSINCE",
        imap -> {
          long modseq = sum("HIGHESTMODSEQ", reply(imap, "SELECT INBOX (CONDSTORE)"));
          imap.ok("STORE 7 (UNCHANGEDSINCE " + modseq + ") +FLAGS (\\Answered)");
          assertThat(imap.count("UID FETCH 1:* FLAGS (CHANGEDSINCE " + modseq + ")", " FETCH "))
              .isOne();
          imap.ok("STORE 7 -FLAGS (\\Answered)");
        });
    selected(
        "STORE 1:*",
        imap -> {
          assertThat(imap.count("STORE 1:* +FLAGS (\\Draft)", " FETCH ")).isEqualTo(size());
          imap.ok("UID STORE 1:* -FLAGS.SILENT (\\Draft)");
          assertThat(reply(imap, "SEARCH RETURN (COUNT) DRAFT")).contains("COUNT 0");
        });
    withScratchFolder(
        "APPEND, REPLACE, MOVE, UID EXPUNGE, EXPUNGE",
        imap -> {
          String first =
              imap.ok("APPEND INBOX" + (" (\\Deleted) " + LITERAL).repeat(3))
                  .code("APPENDUID \\d+ (\\d+)");
          for (String command :
              List.of(
                  "REPLACE " + (size() + 3) + " INBOX " + LITERAL,
                  "MOVE * Scratch",
                  "UID EXPUNGE " + first,
                  "EXPUNGE")) {
            assertThat(imap.count(command, " EXPUNGE")).as(command).isOne();
          }
          assertThat(messagesIn(imap, "INBOX")).isEqualTo(size());
        });
    int copied = Math.min(size(), COPIED);
    withScratchFolder(
        "COPY 1:" + copied,
        imap -> {
          imap.ok("COPY 1:" + copied + " Scratch");
          assertThat(messagesIn(imap, "Scratch")).isEqualTo(copied);
        });
    withScratchFolder(
        "COPY at the limit is complete or refused",
        imap -> {
          int count = Math.min(size(), MAX_COPIED);
          String outcome =
              Ascii.truncate(imap.command("COPY 1:" + count + " Scratch").tagged(), 100, "");
          assertThat(outcome).containsPattern("^(OK|NO \\[(LIMIT|UNAVAILABLE))");
          assertThat(messagesIn(imap, "Scratch")).isEqualTo(outcome.startsWith("OK") ? count : 0);
        });
  }

  private void notifications() throws IOException, InterruptedException {
    selected(
        "IDLE",
        imap -> {
          imap.idle();
          appendAndAwait(imap, "* " + (size() + 1) + " EXISTS");
          assertThat(imap.done().tagged()).startsWith("OK");
        });
    loggedIn(
        "NOTIFY",
        imap -> {
          assertThat(
                  imap.count(
                      "NOTIFY SET STATUS (personal (MessageNew MessageExpunge))", "* STATUS"))
              .isEqualTo(account.folders());
          appendAndAwait(imap, "MESSAGES " + (size() + 1));
          imap.ok("NOTIFY NONE");
        });
  }

  private void appendAndAwait(ImapClient watcher, String notification) throws IOException {
    try (ImapClient writer = account.login(node)) {
      assertThat(messagesIn(writer, "INBOX")).isEqualTo(size());
      writer.ok("APPEND INBOX (\\Deleted) " + LITERAL);
      try {
        String response;
        do {
          response = watcher.readResponse();
        } while (!response.contains(notification));
      } finally {
        writer.ok("SELECT INBOX");
        writer.ok("CLOSE");
      }
    }
  }

  private void sharing() throws IOException, InterruptedException {
    expect("MYRIGHTS INBOX", "* MYRIGHTS");
    expect("LISTRIGHTS INBOX " + colleague.address(), "* LISTRIGHTS");
    loggedIn(
        "SETACL, GETACL, DELETEACL",
        imap -> {
          imap.ok("SETACL INBOX " + colleague.address() + " lr");
          assertThat(reply(imap, "GETACL INBOX")).contains(colleague.address());
          imap.ok("DELETEACL INBOX " + colleague.address());
        });
  }

  private void expect(String command, String text) throws IOException, InterruptedException {
    selected(command, imap -> assertThat(reply(imap, command)).contains(text));
  }

  private void expectLines(String command, String text, long count)
      throws IOException, InterruptedException {
    selected(command, imap -> assertThat(imap.count(command, text)).isEqualTo(count));
  }

  private void expectMatches(String key, Predicate<AgedMessage> condition)
      throws IOException, InterruptedException {
    expectSum("SEARCH RETURN (COUNT) " + key, "COUNT", account.countInInbox(condition));
  }

  private void expectSum(String command, String word, long expected)
      throws IOException, InterruptedException {
    selected(command, imap -> assertThat(sum(word, reply(imap, command))).isEqualTo(expected));
  }

  private void expectNumbers(String command, long count) throws IOException, InterruptedException {
    selected(
        command,
        imap -> {
          BitSet numbers = new BitSet();
          NUMBER
              .matcher(reply(imap, command))
              .results()
              .forEach(found -> numbers.set(Integer.parseInt(found.group())));
          assertThat(numbers.cardinality()).isEqualTo(count);
        });
  }

  private void withScratchFolder(String name, Dialogue dialogue)
      throws IOException, InterruptedException {
    selected(
        name,
        imap -> {
          imap.ok("CREATE Scratch");
          dialogue.run(imap);
        });
    // A separate step, so that it also runs after the node has died.
    loggedIn(name + ": clean-up", imap -> imap.ok("DELETE Scratch"));
  }

  private void selected(String name, Dialogue dialogue) throws IOException, InterruptedException {
    loggedIn(
        name,
        imap -> {
          imap.ok("SELECT INBOX");
          dialogue.run(imap);
        });
  }

  private void loggedIn(String name, Dialogue dialogue) throws IOException, InterruptedException {
    steps.run(
        name,
        () -> {
          try (ImapClient imap = account.login(node)) {
            dialogue.run(imap);
          }
        });
  }

  private int size() {
    return account.inbox().size();
  }
}
