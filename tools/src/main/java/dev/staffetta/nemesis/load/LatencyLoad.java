package dev.staffetta.nemesis.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.RealisticMail;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.nemesis.history.TimeSpan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * One client on each node that writes and reads by SMTP and IMAP, and records how long each request
 * takes. It leaves the CPUs idle part of the time, so that they do not hide a wait for the network.
 */
public final class LatencyLoad implements AutoCloseable {
  /** What is timed. */
  public enum Request {
    SMTP_4_KB,
    /** Above {@code store.contents.inline-bytes}, so it takes several log entries. */
    SMTP_200_KB,
    IMAP_APPEND,
    IMAP_STORE,
    IMAP_STATUS
  }

  private static final int MAX_PAUSE_MILLIS = 10;

  /** One delivery in this many is large. */
  private static final int LARGE_EVERY = 4;

  private record Sample(Request request, TimeSpan span) {}

  private interface Call {
    void run() throws IOException;
  }

  private final RoundContext round;
  private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<Void>> clients = new ArrayList<>();

  public LatencyLoad(RoundContext round, List<NodeAddress> nodes, Random random) {
    this.round = round;
    for (NodeAddress node : nodes) {
      Random own = new Random(random.nextLong());
      clients.add(threads.submit(() -> run(node, own)));
    }
  }

  /** The latencies of the requests that began within one of these spans, ascending. */
  public double[] sortedMillis(Request request, List<TimeSpan> spans) {
    return samples.stream()
        .filter(sample -> sample.request() == request)
        .map(Sample::span)
        .filter(
            span ->
                spans.stream()
                    .anyMatch(turn -> turn.began() <= span.began() && span.began() < turn.ended()))
        .mapToDouble(span -> (span.ended() - span.began()) / 1e6)
        .sorted()
        .toArray();
  }

  /** Stops the clients; one that has failed is a violation. */
  public void end() throws InterruptedException {
    round.over().countDown();
    for (Future<Void> client : clients) {
      try {
        client.get();
      } catch (ExecutionException failed) {
        round.recorder().complain("the latency client", "a site", failed.getCause().toString());
      }
    }
  }

  @Override
  public void close() {
    round.over().countDown();
    threads.shutdownNow();
  }

  private Void run(NodeAddress node, Random random) throws IOException, InterruptedException {
    Map<String, ImapClient> sessions = new HashMap<>();
    try (SmtpClient smtp = new SmtpClient(node.ports().smtp(), RoundContext.REPLY_DEADLINE)) {
      for (String account : round.accounts()) {
        ImapClient imap = new ImapClient(node.ports().imap(), RoundContext.REPLY_DEADLINE);
        sessions.put(account, imap);
        imap.login(account, round.password());
        imap.ok("SELECT Work");
      }
      while (round.goesOn()) {
        String account = round.anyAccount(random);
        cycle(smtp, sessions.get(account), account, random);
      }
    } finally {
      for (ImapClient imap : sessions.values()) {
        imap.close();
      }
    }
    return null;
  }

  private void cycle(SmtpClient smtp, ImapClient imap, String account, Random random)
      throws IOException, InterruptedException {
    byte[] small = RealisticMail.message(random, 4_000);
    String sender = "load@client.example.net";
    time(Request.SMTP_4_KB, random, () -> smtp.send(sender, List.of(account), small));
    if (random.nextInt(LARGE_EVERY) == 0) {
      byte[] large = RealisticMail.message(random, 200_000);
      time(Request.SMTP_200_KB, random, () -> smtp.send(sender, List.of(account), large));
    }
    time(Request.IMAP_APPEND, random, () -> imap.append("Work", "", small));
    time(Request.IMAP_STORE, random, () -> imap.ok("STORE * +FLAGS (\\Flagged)"));
    time(Request.IMAP_STATUS, random, () -> imap.ok("STATUS INBOX (MESSAGES UIDNEXT)"));
  }

  private void time(Request request, Random random, Call call)
      throws IOException, InterruptedException {
    round.pause(random.nextInt(MAX_PAUSE_MILLIS));
    long began = round.recorder().now();
    call.run();
    samples.add(new Sample(request, new TimeSpan(began, round.recorder().now())));
  }
}
