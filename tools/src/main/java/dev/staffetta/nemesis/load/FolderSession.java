package dev.staffetta.nemesis.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.UnexpectedReplyException;
import dev.staffetta.nemesis.history.Attempt;
import dev.staffetta.nemesis.history.ClientFolderView;
import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.nemesis.history.FolderRead;
import dev.staffetta.nemesis.history.Operation.Delivery;
import dev.staffetta.nemesis.history.Outcome;
import dev.staffetta.nemesis.history.TimeSpan;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An IMAP session that tracks its selected folder, and records a read whenever its view is
 * complete.
 */
public final class FolderSession implements AutoCloseable {
  private static final Pattern UID = Pattern.compile("[( ]UID (\\d+)");
  private static final Pattern FETCHED = Pattern.compile("\\* (\\d+) FETCH ");
  private static final Pattern APPENDED = Pattern.compile("APPENDUID \\d+ (\\d+)");
  private static final Pattern LITERAL = Pattern.compile("\\{(\\d+)\\}");

  private final String client;
  private final NodeAddress node;
  private final RoundContext roundContext;
  private final ImapClient imap;
  private final Map<Long, String> tokens = new HashMap<>();
  private ClientFolderView view = new ClientFolderView();
  private Folder folder = new Folder("", "");
  private long uidValidity;

  /** Connects and logs in. */
  public FolderSession(String client, NodeAddress node, RoundContext roundContext, String account)
      throws IOException {
    this.client = client;
    this.node = node;
    this.roundContext = roundContext;
    imap = new ImapClient(node.ports().imap(), RoundContext.REPLY_DEADLINE);
    try {
      imap.login(account, roundContext.password());
    } catch (IOException e) {
      imap.close();
      throw e;
    }
    imap.listener(this::hear);
  }

  /** Refusals that a client must be ready for (RFC 5530). */
  static boolean isTemporary(String reply) {
    return reply.startsWith("NO [UNAVAILABLE]")
        || reply.startsWith("NO [EXPUNGEISSUED]")
        // Sent instead of a greeting by a node that is shutting down.
        || reply.startsWith("* BYE");
  }

  private void hear(String response) {
    view.hear(response);
  }

  Folder folder() {
    return folder;
  }

  ClientFolderView view() {
    return view;
  }

  /**
   * The UIDs of the messages that this session has fetched, excluding those seen only in
   * unsolicited responses.
   */
  List<Long> known() {
    return view.uids().stream().filter(tokens::containsKey).toList();
  }

  String token(long uid) {
    return tokens.getOrDefault(uid, "?");
  }

  /** Selects a folder, fetches its state, and records the read. */
  public void select(Folder selected, boolean isFinal) throws IOException {
    tokens.clear();
    view = new ClientFolderView();
    folder = selected;
    long began = roundContext.recorder().now();
    String told = String.join("\n", ok("SELECT " + folder.name()).untagged());
    uidValidity = number(told, "UIDVALIDITY (\\d+)");
    long uidNext = number(told, "UIDNEXT (\\d+)");
    learn();
    record(began, OptionalLong.of(uidNext), isFinal);
  }

  /** Polls for changes, and records the read. */
  public void refresh(boolean isFinal) throws IOException {
    long began = roundContext.recorder().now();
    ok("NOOP");
    learn();
    record(began, OptionalLong.empty(), isFinal);
  }

  /** Fetches the missing details of announced messages; more may arrive meanwhile. */
  private void learn() throws IOException {
    OptionalLong unknown = view.firstUnknown(tokens::containsKey);
    while (unknown.isPresent()) {
      long first = unknown.getAsLong();
      List<String> answers =
          ok("FETCH "
                  + first
                  + ":* (UID FLAGS BODY.PEEK[HEADER.FIELDS ("
                  + SelfCheckingMessage.FIELDS
                  + ")])")
              .untagged();
      for (String answer : answers) {
        Matcher uid = UID.matcher(answer);
        if (FETCHED.matcher(answer).lookingAt() && uid.find()) {
          SelfCheckingMessage.token(answer)
              .ifPresent(t -> tokens.put(Long.valueOf(uid.group(1)), t));
        }
      }
      unknown = view.firstUnknown(tokens::containsKey);
      if (unknown.equals(OptionalLong.of(first))) {
        throw new UnexpectedReplyException(
            "FETCH " + first + " in " + folder, "OK, but UID, FLAGS or header were not there");
      }
    }
  }

  private void record(long began, OptionalLong uidNext, boolean isFinal) {
    TimeSpan span = new TimeSpan(began, roundContext.recorder().now());
    List<FolderRead.Sighting> messages =
        view.uids().stream()
            .map(uid -> new FolderRead.Sighting(uid, token(uid), view.flags(uid)))
            .toList();
    roundContext
        .recorder()
        .add(
            new FolderRead(
                client, node.name(), span, folder, uidValidity, uidNext, messages, isFinal));
  }

  /** Compares the tracked view with a fresh response from the server. */
  public void verify() throws IOException {
    if (view.size() == 0) {
      return;
    }
    Map<Long, Set<String>> followed = new HashMap<>();
    view.uids().forEach(uid -> followed.put(uid, view.flags(uid)));
    List<String> answers = ok("FETCH 1:* (UID FLAGS)").untagged();
    for (String answer : answers) {
      Matcher uid = UID.matcher(answer);
      if (FETCHED.matcher(answer).lookingAt() && uid.find()) {
        long number = Long.parseLong(uid.group(1));
        Set<String> before = followed.remove(number);
        if (before != null && !before.equals(view.flags(number))) {
          complain(
              "the session was told flags "
                  + before
                  + " of "
                  + folder
                  + "#"
                  + number
                  + ", but they are "
                  + view.flags(number));
        }
      }
    }
    if (!followed.isEmpty()) {
      complain("the session knew of " + followed + " in " + folder + ", but FETCH did not show it");
    }
  }

  /** Fetches every message, and checks its body against its digest. */
  public void readAll() throws IOException {
    if (view.size() == 0) {
      return;
    }
    for (String answer : ok("FETCH 1:* (UID BODY.PEEK[])").untagged()) {
      Matcher literal = LITERAL.matcher(answer);
      if (FETCHED.matcher(answer).lookingAt() && literal.find()) {
        int end = literal.end() + Integer.parseInt(literal.group(1));
        if (!SelfCheckingMessage.isWhole(answer.substring(literal.end(), end))) {
          complain("a body in " + folder + " is not what was sent: " + answer.substring(0, 80));
        }
      }
    }
  }

  /** Runs a command that may succeed or fail. */
  ImapClient.Response command(String command) throws IOException {
    view.commandBegins(command);
    ImapClient.Response response = imap.command(command);
    view.commandEnds();
    tellFaults();
    return response;
  }

  /** A command that must succeed. */
  ImapClient.Response ok(String command) throws IOException {
    ImapClient.Response response = command(command);
    if (!response.tagged().startsWith("OK")) {
      throw new UnexpectedReplyException(command, response.tagged());
    }
    return response;
  }

  /** Appends a new message, records the outcome, and returns the reply without its tag. */
  public String appendOne(Folder target, Random random) throws IOException {
    return appendOne(target, SelfCheckingMessage.random(random));
  }

  String appendOne(Folder target, SelfCheckingMessage testMessage) throws IOException {
    long began = roundContext.recorder().now();
    Outcome outcome = Outcome.UNKNOWN;
    OptionalLong uid = OptionalLong.empty();
    try {
      ImapClient.Response response = append(target, "", testMessage.bytes());
      Matcher appended = APPENDED.matcher(response.tagged());
      if (response.tagged().startsWith("OK") && appended.find()) {
        outcome = Outcome.DONE;
        uid = OptionalLong.of(Long.parseLong(appended.group(1)));
      }
      return response.tagged();
    } finally {
      Attempt attempt =
          new Attempt(
              client, node.name(), new TimeSpan(began, roundContext.recorder().now()), outcome);
      roundContext
          .recorder()
          .add(new Delivery(attempt, testMessage.token(), List.of(target), Set.of(), uid));
    }
  }

  ImapClient.Response append(Folder target, String flags, byte[] message) throws IOException {
    ImapClient.Response response = imap.tryAppend(target.name(), flags, message);
    tellFaults();
    return response;
  }

  /** Runs IDLE for the given time. */
  public void idle(Duration time) throws IOException {
    imap.idle();
    imap.listen(time);
    imap.done();
    tellFaults();
  }

  private void tellFaults() {
    view.takeFaults().forEach(fault -> complain(fault + ", in " + folder));
  }

  private void complain(String what) {
    roundContext.recorder().complain(client, node.name(), what);
  }

  private static long number(String text, String regex) throws IOException {
    Matcher m = Pattern.compile(regex).matcher(text);
    if (!m.find()) {
      throw new IOException("no " + regex + " in " + text);
    }
    return Long.parseLong(m.group(1));
  }

  @Override
  public void close() throws IOException {
    imap.close();
  }
}
