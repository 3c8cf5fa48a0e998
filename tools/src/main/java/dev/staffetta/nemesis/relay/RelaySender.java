package dev.staffetta.nemesis.relay;

import dev.staffetta.client.SmtpClient;
import dev.staffetta.client.UnexpectedReplyException;
import dev.staffetta.nemesis.load.NodeAddress;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;

/** Submits messages to random nodes, retrying failures. Not thread-safe. */
final class RelaySender implements Runnable, AutoCloseable {
  static final Duration REPLY_LIMIT = Duration.ofMinutes(1);

  private static final Duration ACCEPTED_WITHIN = Duration.ofMinutes(3);
  private static final int MESSAGES_PER_SESSION = 20;
  private static final int PAUSE_MILLIS = 200;

  private final BlockingQueue<RelayTestMessage> messages;
  private final List<NodeAddress> nodes;
  private final String password;
  private final RelayHistoryRecorder record;
  private final Random random;
  private SmtpClient session;
  private String sessionOf = "";
  private int sessionMessages;

  RelaySender(
      BlockingQueue<RelayTestMessage> messages,
      List<NodeAddress> nodes,
      String password,
      RelayHistoryRecorder record,
      long seed) {
    this.messages = messages;
    this.nodes = List.copyOf(nodes);
    this.password = password;
    this.record = record;
    this.random = new Random(seed);
  }

  /** Runs until interrupted. */
  @Override
  public void run() {
    try {
      while (true) {
        submit(messages.take());
      }
    } catch (InterruptedException end) {
      close();
    }
  }

  private void submit(RelayTestMessage message) throws InterruptedException {
    long began = System.nanoTime();
    long deadline = began + ACCEPTED_WITHIN.toNanos();
    int openEnds = 0;
    while (System.nanoTime() < deadline) {
      boolean isEnding = false;
      try {
        SmtpClient smtp = session(message.sender());
        smtp.begin(message.sender(), message.recipients());
        isEnding = true;
        smtp.end(message.bytes());
        record.submitted(new Submission(message, true, openEnds, began, System.nanoTime()));
        return;
      } catch (IOException inVain) {
        openEnds += isEnding ? 1 : 0;
        complain(message, inVain);
        close();
        Thread.sleep(PAUSE_MILLIS);
      }
    }
    record.complain("letter " + message.number() + " was not accepted within " + ACCEPTED_WITHIN);
    record.submitted(new Submission(message, false, openEnds, began, System.nanoTime()));
  }

  /** Records a violation unless the failure is temporary. */
  private void complain(RelayTestMessage message, IOException failure) {
    if (failure instanceof UnexpectedReplyException refused && !refused.reply().startsWith("4")) {
      record.complain("letter " + message.number() + " was refused: " + refused.getMessage());
    } else if (failure instanceof SocketTimeoutException) {
      record.complain("letter " + message.number() + " had no answer within " + REPLY_LIMIT);
    }
  }

  private SmtpClient session(String account) throws IOException {
    if (session == null || !sessionOf.equals(account) || sessionMessages >= MESSAGES_PER_SESSION) {
      close();
      int port = nodes.get(random.nextInt(nodes.size())).ports().submission();
      session = new SmtpClient(port, REPLY_LIMIT);
      sessionOf = account;
      sessionMessages = 0;
      session.login(account, password);
    }
    sessionMessages++;
    return session;
  }

  @Override
  public void close() {
    if (session != null) {
      try {
        session.close();
      } catch (IOException gone) {
        // Errors on close do not matter.
      }
      session = null;
    }
  }
}
