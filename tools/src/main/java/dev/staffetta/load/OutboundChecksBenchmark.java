package dev.staffetta.load;

import com.google.common.math.Stats;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Measures the cost of outbound checks. Two nodes take turns relaying submitted mail, as in {@link
 * InboundChecksBenchmark}. Only abuse detection can be turned off; the cost of holds, statistics
 * and feedback tokens shows against a build that lacks them.
 *
 * @param messages per turn
 */
record OutboundChecksBenchmark(
    Path directory,
    int messages,
    int destinations,
    int connections,
    int bodyBytes,
    String javaOptions,
    BiConsumer<String, String> out) {
  private static final int MIN_ROUNDS = 3;
  private static final Duration RESUME_TIMEOUT = Duration.ofMinutes(1);

  private record Turn(double acceptedPerSecond, double relayedPerSecond, double cpuMillis) {}

  private record Turns(Turn without, Turn with) {}

  /** The times are per node. Without a baseline, the other node is this build without detection. */
  void run(Optional<Path> baseline, Duration warmUp, Duration duration) throws Exception {
    try (SinkDestinations to = new SinkDestinations(destinations);
        StaffettaRelay plain =
            new StaffettaRelay(
                directory.resolve("plain"),
                to,
                javaOptions,
                baseline,
                baseline.isPresent() ? "" : "staffetta.accounts.abuse.mode = off");
        StaffettaRelay checking =
            new StaffettaRelay(directory.resolve("checking"), to, javaOptions)) {
      try {
        checking.process().signal("STOP");
        alternate(plain, checking, to, warmUp, 1);
        List<Turns> rounds = alternate(plain, checking, to, duration, MIN_ROUNDS);
        report("accepted per second", rounds, Turn::acceptedPerSecond);
        report("relayed per second", rounds, Turn::relayedPerSecond);
        report("CPU ms per message", rounds, Turn::cpuMillis);
      } finally {
        plain.process().signal("CONT");
        checking.process().signal("CONT");
      }
    }
  }

  /** The order changes with each round, so that a drift of the machine favours neither node. */
  private List<Turns> alternate(
      StaffettaRelay plain,
      StaffettaRelay checking,
      SinkDestinations to,
      Duration time,
      int minRounds)
      throws Exception {
    List<Turns> rounds = new ArrayList<>();
    long deadline = System.nanoTime() + 2 * time.toNanos();
    while (rounds.size() < minRounds || System.nanoTime() < deadline) {
      boolean isPlainFirst = rounds.size() % 2 == 0;
      Turn first = turn(isPlainFirst ? plain : checking, to);
      Turn second = turn(isPlainFirst ? checking : plain, to);
      rounds.add(isPlainFirst ? new Turns(first, second) : new Turns(second, first));
    }
    return rounds;
  }

  private Turn turn(StaffettaRelay server, SinkDestinations to) throws Exception {
    resume(server, to);
    Turn measured = relay(server, to, messages);
    server.process().signal("STOP");
    return measured;
  }

  /** Lets the node catch up and reconnect to each destination, unmeasured. */
  private void resume(StaffettaRelay server, SinkDestinations to) throws Exception {
    server.process().signal("CONT");
    long deadline = System.nanoTime() + RESUME_TIMEOUT.toNanos();
    while (true) {
      try {
        relay(server, to, 2 * destinations);
        return;
      } catch (ExecutionException notYet) {
        if (System.nanoTime() > deadline) {
          throw notYet;
        }
      }
    }
  }

  private Turn relay(StaffettaRelay server, SinkDestinations to, int count) throws Exception {
    to.forgetAll();
    long cpuBefore = server.cpuMillis();
    long began = System.nanoTime();
    RelayLoad.submit(server, to, 0, count, connections, bodyBytes);
    long accepted = System.nanoTime();
    RelayBenchmark.awaitAll(server, to, count);
    return new Turn(
        count * 1e9 / (accepted - began),
        count * 1e9 / (to.lastNanos() - began),
        (double) (server.cpuMillis() - cpuBefore) / count);
  }

  /** Prints the geometric mean of the rounds' ratios, with its standard error. */
  private void report(String label, List<Turns> rounds, ToDoubleFunction<Turn> figure) {
    double[] without = rounds.stream().map(Turns::without).mapToDouble(figure).toArray();
    double[] with = rounds.stream().map(Turns::with).mapToDouble(figure).toArray();
    Stats logRatios =
        Stats.of(
            IntStream.range(0, with.length)
                .mapToDouble(i -> Math.log(with[i] / without[i]))
                .toArray());
    double ratio = Math.exp(logRatios.mean());
    out.accept(
        label,
        String.format(
            Locale.ROOT,
            "%.2f without checks, %.2f with: %+.1f %%, standard error %.1f, %d rounds",
            Stats.meanOf(without),
            Stats.meanOf(with),
            100 * (ratio - 1),
            100 * ratio * logRatios.sampleStandardDeviation() / Math.sqrt(rounds.size()),
            rounds.size()));
  }
}
