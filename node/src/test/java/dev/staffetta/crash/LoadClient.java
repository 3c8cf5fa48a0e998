package dev.staffetta.crash;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.client.UnexpectedReplyException;
import dev.staffetta.process.ServerPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Stores messages one at a time, applies random operations to each, and records their outcomes. It
 * stops at the first broken connection; the operation in flight stays {@link
 * OperationOutcome#OPEN}.
 */
final class LoadClient implements Callable<Integer> {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
  private static final AtomicLong TOKENS = new AtomicLong();

  private final ServerPorts ports;
  private final String account;
  private final String password;
  private final String folder;
  private final Random random;
  private final ConcurrentLinkedQueue<TrackedMessage> messages;
  private final BooleanSupplier goOn;

  /** The UID of the previous message, a lower bound for the next. */
  private long lowestUid = 1;

  /**
   * Creates a client.
   *
   * @param folder INBOX is filled by SMTP, any other folder by APPEND
   * @param messages receives each message before it is sent
   * @param goOn checked before each message
   */
  LoadClient(
      ServerPorts ports,
      String account,
      String password,
      String folder,
      Random random,
      ConcurrentLinkedQueue<TrackedMessage> messages,
      BooleanSupplier goOn) {
    this.ports = ports;
    this.account = account;
    this.password = password;
    this.folder = folder;
    this.random = random;
    this.messages = messages;
    this.goOn = goOn;
  }

  /** Runs until stopped or disconnected, and returns the number of messages stored. */
  @Override
  public Integer call() {
    int placed = 0;
    try (SmtpClient smtp = new SmtpClient(ports.smtp(), REPLY_TIMEOUT);
        ImapClient imap = new ImapClient(ports.imap(), REPLY_TIMEOUT)) {
      imap.login(account, password);
      imap.ok("SELECT " + folder);
      while (goOn.getAsBoolean()) {
        // Mostly small; one in ten is too large to be stored inline with its event.
        int bodyLines = random.nextInt(10) == 0 ? 2_000 : random.nextInt(40);
        TrackedMessage message =
            new TrackedMessage(String.format("t%09d", TOKENS.incrementAndGet()), folder, bodyLines);
        messages.add(message);
        place(message, smtp, imap);
        placed++;
        treat(message, imap);
      }
    } catch (UnexpectedReplyException refused) {
      throw new IllegalStateException("a healthy server refused", refused);
    } catch (IOException cutOff) {
      // The server was killed.
    }
    return placed;
  }

  private void place(TrackedMessage message, SmtpClient smtp, ImapClient imap) throws IOException {
    message.placed = OperationOutcome.OPEN;
    if (folder.equals("INBOX")) {
      smtp.send("load@client.example.net", List.of(account), message.bytes());
    } else {
      imap.append(folder, "", message.bytes());
    }
    message.placed = OperationOutcome.DONE;
  }

  private void treat(TrackedMessage message, ImapClient imap) throws IOException {
    int throwOf = random.nextInt(10);
    if (throwOf >= 7) {
      return;
    }
    imap.ok("NOOP");
    List<Long> uids = uidsOf(message, imap);
    if (uids.size() != 1) {
      throw new IllegalStateException(
          message + ": acknowledged, and its own session finds it at " + uids);
    }
    long uid = uids.get(0);
    lowestUid = uid;
    if (throwOf < 3) {
      message.flagged = OperationOutcome.OPEN;
      imap.ok("UID STORE " + uid + " +FLAGS (\\Flagged)");
      message.flagged = OperationOutcome.DONE;
    }
    if (throwOf == 2 || throwOf == 3) {
      message.moved = OperationOutcome.OPEN;
      imap.ok("UID MOVE " + uid + " " + TrackedMessage.ARCHIVE);
      message.moved = OperationOutcome.DONE;
    } else if (throwOf == 4) {
      message.copied = OperationOutcome.OPEN;
      imap.ok("UID COPY " + uid + " " + TrackedMessage.ARCHIVE);
      message.copied = OperationOutcome.DONE;
    } else if (throwOf == 5) {
      message.expunged = OperationOutcome.OPEN;
      imap.ok("UID STORE " + uid + " +FLAGS.SILENT (\\Deleted)");
      imap.ok("UID EXPUNGE " + uid);
      message.expunged = OperationOutcome.DONE;
    }
  }

  private List<Long> uidsOf(TrackedMessage message, ImapClient imap) throws IOException {
    List<Long> uids = new ArrayList<>();
    for (String line :
        imap.ok("UID SEARCH UID " + lowestUid + ":* HEADER X-Token " + message.token).untagged()) {
      if (line.startsWith("* SEARCH")) {
        for (String word : line.substring("* SEARCH".length()).trim().split(" ", -1)) {
          if (!word.isEmpty()) {
            uids.add(Long.valueOf(word));
          }
        }
      }
    }
    return uids;
  }
}
