package dev.staffetta.nemesis.relay;

import com.google.errorprone.annotations.FormatMethod;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.relay.RelayVerdict.Duplicates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Outbound mail to faulty destinations, and the check of what became of it. */
public final class RelayLoad implements AutoCloseable {
  private static final Duration HEALS_WITHIN = Duration.ofMinutes(4);
  private static final Duration SETTLES_WITHIN = Duration.ofMinutes(4);
  private static final String PASSWORD = "kept-through-all-kills";
  private static final int ACCOUNTS = 4;
  private static final int SENDERS = 6;
  private static final int PACE_MILLIS = 20;
  private static final int MAX_SHOWN = 20;

  /** The most connections per second to one destination; equals connections-to-hosts. */
  private static final int MAX_CONNECTIONS_PER_SECOND = 5;

  private final RelayPlan plan;
  private final Consumer<String> out;
  private final Random random;
  private final RelayHistoryRecorder record;
  private final List<ScriptedDestination> destinations = new ArrayList<>();
  private final List<String> accounts;
  private final List<BounceReader> readers;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  // Set by start.
  private ProcessCluster cluster;
  private Future<Integer> writer;
  private Future<?> absence;
  private Optional<Future<List<HoldPeriod>>> holder = Optional.empty();
  private List<HoldPeriod> holds = List.of();
  private long began;

  private volatile boolean isSubmitting = true;
  private long awayFrom;
  private long awayTo;

  /**
   * Starts the destinations.
   *
   * @param out receives progress and results
   */
  public RelayLoad(RelayPlan plan, Consumer<String> out) throws IOException {
    this.plan = plan;
    this.out = out;
    this.random = new Random(plan.seed());
    this.record = new RelayHistoryRecorder(plan.forgetEvery());
    this.accounts =
        IntStream.rangeClosed(1, ACCOUNTS).mapToObj(i -> "sender" + i + "@example.com").toList();
    this.readers = accounts.stream().map(a -> new BounceReader(a, PASSWORD, record)).toList();
    for (int i = 0; i < plan.destinations(); i++) {
      destinations.add(new ScriptedDestination(i, record));
    }
  }

  /** The nodes' settings: routes to the destinations, and quick retries. */
  public List<String> settings() {
    List<String> settings = new ArrayList<>();
    destinations.forEach(destination -> settings.add(destination.route()));
    settings.add("staffetta.relay.schedule.first-retry = 1s");
    settings.add("staffetta.relay.schedule.last-retry = 5s");
    // Much of this mail bounces.
    settings.add("staffetta.accounts.abuse.mode = warn");
    return settings;
  }

  /**
   * Creates the senders in example.com, and begins to submit at the plan's rate. Also creates a
   * postmaster for the warnings about their bounces, which would otherwise go to the domain's
   * oldest account, where a checker expects only its own mail.
   */
  public void start(ProcessCluster target, int maxMessages)
      throws IOException, InterruptedException {
    cluster = target;
    Path file =
        Files.write(
            cluster.directory().resolve("senders.csv"),
            Stream.concat(accounts.stream(), Stream.of("postmaster@example.com"))
                .map(account -> account + "," + PASSWORD)
                .toList());
    cluster.administer(HEALS_WITHIN, out, "", "account", "import", file.toString());
    BlockingQueue<RelayTestMessage> queue = new LinkedBlockingQueue<>();
    began = System.nanoTime();
    for (int i = 0; i < SENDERS; i++) {
      threads.execute(
          new RelaySender(queue, cluster.addresses(), PASSWORD, record, random.nextLong()));
    }
    writer = threads.submit(() -> write(queue, maxMessages, new Random(plan.seed())));
    absence = threads.submit(this::sendAwayAndBack);
    if (plan.holdsSenders()) {
      startHolds();
    }
  }

  /** Holds and releases the senders and their domain for as long as messages are submitted. */
  private void startHolds() {
    List<String> senders = new ArrayList<>(accounts);
    senders.add("example.com");
    HoldLoad load = new HoldLoad(new ClusterAdmin(cluster), senders, new Random(random.nextLong()));
    holder = Optional.of(threads.submit(() -> load.run(() -> !writer.isDone())));
  }

  /** A node is killed now, which explains duplicates. */
  void noteKill() {
    record.killed(System.nanoTime());
  }

  /** Stops new submissions; those in progress finish. */
  public void stopSubmitting() {
    isSubmitting = false;
  }

  /** Waits until all is submitted and the queue is empty, and returns the violations. */
  public List<String> finish() throws IOException, InterruptedException {
    cluster
        .awaitReady(HEALS_WITHIN)
        .forEach(node -> record.complain(node + " is not ready after " + HEALS_WITHIN));
    try {
      awaitSubmissions(writer.get());
      absence.get();
      holds = holder.isPresent() ? holder.get().get() : List.of();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the relay's load is broken", e.getCause());
    }
    threads.shutdownNow();
    threads.awaitTermination(1, TimeUnit.MINUTES);
    out.accept(
        format(
            "%d outbound messages submitted in %.0f s",
            record.submissions(), seconds(System.nanoTime() - began)));
    return report(settle());
  }

  /** Puts messages into the senders' queue, evenly, and returns how many. */
  private int write(BlockingQueue<RelayTestMessage> queue, int maxMessages, Random chance)
      throws InterruptedException {
    int written = 0;
    while (written < maxMessages && isSubmitting) {
      double share = (double) (System.nanoTime() - began) / plan.lasts().toNanos();
      for (; written < Math.min(maxMessages, share * plan.messages()); written++) {
        String sender = accounts.get(chance.nextInt(accounts.size()));
        queue.add(RelayTestMessage.random(written, sender, plan.destinations(), chance));
      }
      Thread.sleep(PACE_MILLIS);
    }
    return written;
  }

  private void sendAwayAndBack() {
    try {
      Thread.sleep(plan.lasts().dividedBy(4).toMillis());
      awayFrom = System.nanoTime();
      destinations.forEach(ScriptedDestination::goAway);
      Thread.sleep(plan.away().toMillis());
      for (ScriptedDestination destination : destinations) {
        destination.comeBack();
      }
      awayTo = System.nanoTime();
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    } catch (IOException broken) {
      record.complain("a destination does not come back: " + broken);
    }
  }

  private void awaitSubmissions(int messages) throws InterruptedException {
    long deadline = System.nanoTime() + plan.lasts().plus(SETTLES_WITHIN).toNanos();
    while (record.submissions() < messages) {
      if (System.nanoTime() - deadline > 0) {
        record.complain(messages - record.submissions() + " letters were not submitted");
        return;
      }
      Thread.sleep(100);
    }
  }

  /** Waits until every message is delivered or bounced, and the queue is empty. */
  private RelayVerdict settle() throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (true) {
      readBounces();
      RelayVerdict verdict = HoldChecker.verdict(record.history(), holds);
      boolean isOver = System.nanoTime() - began > SETTLES_WITHIN.toNanos();
      if (isOver || (verdict.waiting().isEmpty() && queue().contains("\"messages\":[]"))) {
        if (isOver && verdict.waiting().isEmpty()) {
          record.complain("the queue is not empty: " + queue());
        }
        readBounces();
        out.accept(format("settled after %.0f s", seconds(System.nanoTime() - began)));
        return HoldChecker.verdict(record.history(), holds);
      }
      // A deliberately omitted message will never arrive.
      if (plan.forgetEvery() > 0 && queue().contains("\"messages\":[]")) {
        return verdict;
      }
      Thread.sleep(1_000);
    }
  }

  private String queue() throws IOException, InterruptedException {
    return cluster.administer(HEALS_WITHIN, out, "", "queue", "list", "--json", "--limit", "20");
  }

  private void readBounces() throws InterruptedException {
    for (BounceReader reader : readers) {
      try {
        reader.read(cluster.addresses(), random);
      } catch (IOException notNow) {
        // The next pass retries; otherwise the checker reports the missing bounces.
        out.accept("reports could not be read: " + notNow.getMessage());
      }
    }
  }

  private List<String> report(RelayVerdict verdict) {
    RelayHistory history = record.history();
    List<String> violations = new ArrayList<>(record.complaints());
    violations.addAll(verdict.violations());
    verdict.waiting().forEach(recipient -> violations.add("lost: " + recipient));
    violations.addAll(storms(history));
    if (holder.isPresent()) {
      violations.addAll(HoldChecker.violations(history, holds));
      out.accept(
          format(
              "%d holds kept back %d queue entries; at least %d messages were discarded",
              holds.size(),
              holds.stream().mapToLong(HoldPeriod::messages).sum(),
              history.submissions().stream()
                  .filter(one -> holds.stream().anyMatch(hold -> hold.mustDiscard(one)))
                  .count()));
    }
    int recipients =
        history.submissions().stream().mapToInt(s -> s.message().recipients().size()).sum();
    int open = history.submissions().stream().mapToInt(Submission::openEnds).sum();
    Duplicates twice = verdict.duplicates();
    out.accept(
        format(
            "%d recipients: %d copies arrived, %d came back; %d submissions had no answer or"
                + " another than 250",
            recipients, history.receipts().size(), history.bounces().size(), open));
    out.accept(
        format(
            "more than one copy: %d after the destination kept one and broke the connection, %d"
                + " submitted again, %d told 250 within 1 s before one of %d kills, %d at other"
                + " times",
            twice.dropped(),
            twice.resubmitted(),
            twice.killed(),
            history.kills().size(),
            twice.other()));
    ConnectionRates rates = new ConnectionRates(record.connections());
    out.accept(
        format(
            "connections in all %d; most in a second %d to all destinations, %d to one;"
                + " to those that were away or busy %d while they were, %d in the 10 s after",
            rates.connections().size(),
            rates.peak(began, System.nanoTime()),
            rates.peakOfOne(began, System.nanoTime(), domain -> true),
            rates.peakOfOne(awayFrom, awayTo, this::goesAway),
            rates.peakOfOne(awayTo, awayTo + Duration.ofSeconds(10).toNanos(), this::goesAway)));
    violations.stream().limit(MAX_SHOWN).forEach(v -> out.accept("  " + v));
    out.accept(
        violations.isEmpty()
            ? "seed " + plan.seed() + ": all promises hold"
            : format(
                "seed %d: %d VIOLATIONS; logs are in %s",
                plan.seed(), violations.size(), cluster.directory()));
    return violations;
  }

  private boolean goesAway(String domain) {
    return destinations.stream()
        .filter(
            d ->
                d.behavior() == DestinationBehavior.AWAY
                    || d.behavior() == DestinationBehavior.BUSY)
        .anyMatch(d -> d.domain().equals(domain));
  }

  /** Reports connection rates after each kill, and returns the excessive ones as violations. */
  private List<String> storms(RelayHistory history) {
    List<String> storms = new ArrayList<>();
    ConnectionRates rates = new ConnectionRates(record.connections());
    List<String> peaks = new ArrayList<>();
    for (long kill : history.kills()) {
      long until = kill + Math.min(plan.killEvery().toNanos(), Duration.ofSeconds(15).toNanos());
      peaks.add(rates.peak(kill, until) + "/" + rates.peakOfOne(kill, until, domain -> true));
    }
    out.accept("after each kill, most connections in a second to all/to one: " + peaks);
    int refused = rates.peakOfOne(awayFrom, awayTo, this::goesAway);
    if (refused > 2 * MAX_CONNECTIONS_PER_SECOND) {
      storms.add("a destination that was busy was connected to " + refused + " times in a second");
    }
    return storms;
  }

  private static double seconds(long nanos) {
    return nanos / 1e9;
  }

  @FormatMethod
  private static String format(String text, Object... values) {
    return String.format(Locale.ROOT, text, values);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    destinations.forEach(ScriptedDestination::close);
  }
}
