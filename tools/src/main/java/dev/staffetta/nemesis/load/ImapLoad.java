package dev.staffetta.nemesis.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.UnexpectedReplyException;
import dev.staffetta.nemesis.history.Attempt;
import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.nemesis.history.MessageInstance;
import dev.staffetta.nemesis.history.Operation.Delivery;
import dev.staffetta.nemesis.history.Operation.FlagChange;
import dev.staffetta.nemesis.history.Operation.Removal;
import dev.staffetta.nemesis.history.Operation.Transfer;
import dev.staffetta.nemesis.history.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Changes and reads folders by IMAP: APPEND, STORE, COPY, MOVE, EXPUNGE, NOOP, IDLE, SELECT. */
final class ImapLoad extends LoadClient {
  private static final int COMMANDS_PER_SESSION = 60;

  /** Above this many messages, clients remove more than they add. */
  private static final int FULL = 50;

  private static final List<String> FLAGS =
      List.of("\\Flagged", "\\Answered", "\\Draft", "nemesis");
  private static final Pattern APPENDED = Pattern.compile("APPENDUID \\d+ (\\d+)");
  private static final Pattern COPIED = Pattern.compile("COPYUID \\d+ \\d+ (\\d+)");

  ImapLoad(String name, List<NodeAddress> nodes, RoundContext roundContext, long seed) {
    super(name, nodes, roundContext, seed);
  }

  @Override
  void session() throws IOException, InterruptedException {
    String account = roundContext.anyAccount(random);
    try (FolderSession session = new FolderSession(name, node, roundContext, account)) {
      session.select(RoundContext.anyFolder(account, random), false);
      for (int i = 0; i < COMMANDS_PER_SESSION && roundContext.goesOn(); i++) {
        act(session, account);
        roundContext.pause(random.nextInt(60));
      }
    }
  }

  private void act(FolderSession session, String account) throws IOException {
    List<Long> uids = session.known();
    int throwOf = random.nextInt(20);
    if (throwOf < 4) {
      session.refresh(false);
    } else if (throwOf == 4) {
      session.select(RoundContext.anyFolder(account, random), false);
    } else if (throwOf == 5) {
      session.idle(Duration.ofMillis(random.nextInt(1_500)));
    } else if (uids.isEmpty() || (throwOf < 8 && uids.size() < FULL)) {
      append(session, RoundContext.anyFolder(account, random));
    } else {
      long uid = uids.get(random.nextInt(uids.size()));
      Folder target = RoundContext.anyFolder(account, random);
      if (uids.size() > FULL || throwOf == 19) {
        expunge(session, uid);
      } else if (throwOf < 15 || target.equals(session.folder())) {
        store(session, uid);
      } else {
        transfer(session, uid, target, throwOf > 15);
      }
    }
  }

  private void append(FolderSession session, Folder target) throws IOException {
    SelfCheckingMessage message = SelfCheckingMessage.random(random);
    Set<String> flags = random.nextBoolean() ? Set.of() : Set.of(anyFlag());
    long began = now();
    try {
      ImapClient.Response response =
          session.append(target, String.join(" ", flags), message.bytes());
      OptionalLong uid = number(APPENDED, response);
      record(message, target, flags, began, outcome(response), uid);
      fail("APPEND", response);
    } catch (UnexpectedReplyException answered) {
      throw answered;
    } catch (IOException open) {
      record(message, target, flags, began, Outcome.UNKNOWN, OptionalLong.empty());
      throw open;
    }
  }

  private void record(
      SelfCheckingMessage message,
      Folder target,
      Set<String> flags,
      long began,
      Outcome outcome,
      OptionalLong uid) {
    roundContext
        .recorder()
        .add(new Delivery(attempt(began, outcome), message.token(), List.of(target), flags, uid));
  }

  private void store(FolderSession session, long uid) throws IOException {
    MessageInstance instance = new MessageInstance(session.folder(), uid);
    String token = session.token(uid);
    String flag = anyFlag();
    boolean sets = random.nextInt(3) != 0;
    String command = "UID STORE " + uid + (sets ? " +FLAGS (" : " -FLAGS (") + flag + ")";
    change(
        session,
        command,
        attempt ->
            roundContext.recorder().add(new FlagChange(attempt, instance, token, flag, sets)));
  }

  private void expunge(FolderSession session, long uid) throws IOException {
    MessageInstance instance = new MessageInstance(session.folder(), uid);
    String token = session.token(uid);
    ImapClient.Response marked = session.command("UID STORE " + uid + " +FLAGS.SILENT (\\Deleted)");
    fail("STORE", marked);
    if (marked.tagged().startsWith("OK")) {
      change(
          session,
          "UID EXPUNGE " + uid,
          attempt -> roundContext.recorder().add(new Removal(attempt, instance, token, "EXPUNGE")));
    }
  }

  /** Records a command once its outcome is known. */
  private interface Note {
    void of(Attempt attempt);
  }

  private void change(FolderSession session, String command, Note note) throws IOException {
    long began = now();
    try {
      ImapClient.Response response = session.command(command);
      note.of(attempt(began, outcome(response)));
      fail(command, response);
    } catch (UnexpectedReplyException answered) {
      throw answered;
    } catch (IOException open) {
      note.of(attempt(began, Outcome.UNKNOWN));
      throw open;
    }
  }

  private void transfer(FolderSession session, long uid, Folder target, boolean moves)
      throws IOException {
    String command = (moves ? "UID MOVE " : "UID COPY ") + uid + " " + target.name();
    MessageInstance source = new MessageInstance(session.folder(), uid);
    String token = session.token(uid);
    long began = now();
    try {
      ImapClient.Response response = session.command(command);
      OptionalLong newUid = number(COPIED, response);
      Outcome outcome = outcome(response);
      boolean foundNothing = outcome == Outcome.DONE && newUid.isEmpty();
      Attempt attempt = attempt(began, foundNothing ? Outcome.REFUSED : outcome);
      roundContext.recorder().add(new Transfer(attempt, source, token, target, newUid, moves));
      fail(command, response);
    } catch (UnexpectedReplyException answered) {
      throw answered;
    } catch (IOException open) {
      Attempt attempt = attempt(began, Outcome.UNKNOWN);
      roundContext
          .recorder()
          .add(new Transfer(attempt, source, token, target, OptionalLong.empty(), moves));
      throw open;
    }
  }

  /** After an error the outcome may be unknown: a timed-out command can still take effect. */
  private static Outcome outcome(ImapClient.Response response) {
    return response.tagged().startsWith("OK") ? Outcome.DONE : Outcome.UNKNOWN;
  }

  /** Checks an error response without ending the session. */
  private void fail(String command, ImapClient.Response response) {
    if (!response.tagged().startsWith("OK") && !isTemporary(response.tagged())) {
      complain(command + " was answered by: " + response.tagged());
    }
  }

  private static OptionalLong number(Pattern pattern, ImapClient.Response response) {
    String text = response.tagged() + "\n" + String.join("\n", response.untagged());
    Matcher m = pattern.matcher(text);
    return m.find() ? OptionalLong.of(Long.parseLong(m.group(1))) : OptionalLong.empty();
  }

  private String anyFlag() {
    return FLAGS.get(random.nextInt(FLAGS.size()));
  }

  @Override
  boolean isTemporary(String reply) {
    return FolderSession.isTemporary(reply);
  }
}
