package dev.staffetta.nemesis.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.client.UnexpectedReplyException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Overloads a cluster with many connections, spread over the nodes. They reconnect after a
 * temporary error; any other failure is a violation.
 */
public final class Flood implements AutoCloseable {
  private static final int RECONNECT_MILLIS = 200;
  private static final int POLL_MILLIS = 50;

  private final RoundContext round;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  private interface Session {
    void run(NodeAddress node, Random random) throws IOException, InterruptedException;
  }

  private Flood(RoundContext round) {
    this.round = round;
  }

  /** Searches and fetches the whole INBOX of the round's accounts, without a pause. */
  public static Flood reading(
      RoundContext round, List<NodeAddress> nodes, int connections, Random random) {
    Flood flood = new Flood(round);
    return flood.start(nodes, connections, random, flood::read);
  }

  /**
   * Sends messages to the round's accounts.
   *
   * @param interval between the messages of one connection, if the replies come in time
   */
  public static Flood sending(
      RoundContext round,
      List<NodeAddress> nodes,
      int connections,
      int sizeInBytes,
      Duration interval,
      Random random) {
    Flood flood = new Flood(round);
    return flood.start(
        nodes, connections, random, (node, own) -> flood.send(node, sizeInBytes, interval, own));
  }

  /** The messages or commands that have succeeded so far. */
  public long done() {
    return done.get();
  }

  /** Waits until this many have succeeded. */
  public void awaitDone(long count, Duration timeout) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (done() < count) {
      if (System.nanoTime() > deadline) {
        throw new IOException("only %d of %d were done in %s".formatted(done(), count, timeout));
      }
      round.pause(POLL_MILLIS);
    }
  }

  /** The temporary errors so far. */
  public long refused() {
    return refused.get();
  }

  /** Waits for the replies that are outstanding. */
  @Override
  public void close() throws InterruptedException {
    round.over().countDown();
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private Flood start(List<NodeAddress> nodes, int connections, Random random, Session session) {
    for (int i = 0; i < connections; i++) {
      NodeAddress node = nodes.get(i % nodes.size());
      Random own = new Random(random.nextLong());
      threads.add(new Thread(() -> run(session, node, own), "flood-" + i));
    }
    threads.forEach(Thread::start);
    return this;
  }

  private void run(Session session, NodeAddress node, Random random) {
    try {
      while (round.goesOn()) {
        try {
          session.run(node, random);
        } catch (UnexpectedReplyException refusal) {
          if (!refusal.reply().startsWith("4") && !refusal.reply().contains("[UNAVAILABLE]")) {
            throw refusal;
          }
          refused.incrementAndGet();
          round.pause(RECONNECT_MILLIS);
        }
      }
    } catch (IOException | InterruptedException failure) {
      round.recorder().complain("the flood", node.name(), failure.toString());
    }
  }

  private void read(NodeAddress node, Random random) throws IOException {
    try (ImapClient imap = new ImapClient(node.ports().imap(), RoundContext.REPLY_DEADLINE)) {
      imap.login(round.anyAccount(random), round.password());
      imap.ok("EXAMINE INBOX");
      while (round.goesOn()) {
        // The text index cannot narrow down a search for two characters.
        imap.ok(random.nextBoolean() ? "SEARCH TEXT \"~q\"" : "FETCH 1:200 BODY.PEEK[]");
        done.incrementAndGet();
      }
    }
  }

  private void send(NodeAddress node, int sizeInBytes, Duration interval, Random random)
      throws IOException, InterruptedException {
    try (SmtpClient smtp = new SmtpClient(node.ports().smtp(), RoundContext.REPLY_DEADLINE)) {
      long dueNanos = System.nanoTime() + (long) (random.nextDouble() * interval.toNanos());
      while (!round.over().await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        smtp.begin("load@client.example.net", List.of(round.anyAccount(random)));
        smtp.end(RealisticMail.messageParts(random, sizeInBytes));
        done.incrementAndGet();
        dueNanos += interval.toNanos();
      }
    }
  }
}
