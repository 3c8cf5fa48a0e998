package dev.staffetta.nemesis.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.nemesis.history.TimeSpan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Ordinary users, spread over the nodes. Each keeps an IMAP session, and about once a second gets a
 * 4 KB message by SMTP, fetches it and flags it. Any failure is a violation.
 */
public final class Bystanders implements AutoCloseable {
  private final RoundContext round;
  private final Queue<TimeSpan> operations = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();

  private interface Call {
    void run() throws IOException;
  }

  /** Starts one user for each of the round's accounts. */
  public Bystanders(RoundContext round, List<NodeAddress> nodes, Random random) {
    this.round = round;
    for (String account : round.accounts()) {
      NodeAddress node = nodes.get(threads.size() % nodes.size());
      Random own = new Random(random.nextLong());
      threads.add(new Thread(() -> run(node, account, own), account));
    }
    threads.forEach(Thread::start);
  }

  /** A percentile of the latency of the operations that began in the span; infinite if none did. */
  public double millis(int percentile, TimeSpan span) {
    double[] sorted =
        operations.stream()
            .filter(one -> span.began() <= one.began() && one.began() < span.ended())
            .mapToDouble(one -> (one.ended() - one.began()) / 1e6)
            .sorted()
            .toArray();
    return sorted.length == 0
        ? Double.POSITIVE_INFINITY
        : sorted[(sorted.length - 1) * percentile / 100];
  }

  /** Waits for the operations in progress, so that they are counted. */
  @Override
  public void close() throws InterruptedException {
    round.over().countDown();
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private void run(NodeAddress node, String account, Random random) {
    try (SmtpClient smtp = new SmtpClient(node.ports().smtp(), RoundContext.REPLY_DEADLINE);
        ImapClient imap = new ImapClient(node.ports().imap(), RoundContext.REPLY_DEADLINE)) {
      imap.login(account, round.password());
      imap.ok("SELECT INBOX");
      while (round.goesOn()) {
        byte[] message = RealisticMail.message(random, 4_000);
        time(() -> smtp.send("load@client.example.net", List.of(account), message));
        time(() -> imap.ok("NOOP"));
        time(() -> imap.ok("FETCH * BODY.PEEK[]"));
        time(() -> imap.ok("STORE * +FLAGS (\\Seen)"));
        round.pause(500 + random.nextInt(1_000));
      }
    } catch (IOException | InterruptedException failure) {
      round.recorder().complain(account, node.name(), failure.toString());
    }
  }

  private void time(Call call) throws IOException {
    long began = round.recorder().now();
    call.run();
    operations.add(new TimeSpan(began, round.recorder().now()));
  }
}
