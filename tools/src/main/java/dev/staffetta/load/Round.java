package dev.staffetta.load;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * What one server did in one round of a comparison.
 *
 * @param count messages or commands
 * @param bytes of the messages or responses; 0 where they are not counted
 * @param cpuMillis CPU time of the server
 * @param clientCpuMillis CPU time of the load generator
 */
record Round(
    long count, long bytes, long nanos, long cpuMillis, long clientCpuMillis, Latencies latencies) {
  /** Measures from its creation. */
  static final class Meter {
    private final ComparedServer server;
    private final long cpuMillis;
    private final long clientCpuMillis;
    private final long startNanos;

    Meter(ComparedServer server) throws IOException {
      this.server = server;
      cpuMillis = server.cpuMillis();
      clientCpuMillis = ownCpuMillis();
      startNanos = System.nanoTime();
    }

    boolean hasRun(Duration duration) {
      return System.nanoTime() - startNanos >= duration.toNanos();
    }

    /** The round until now, with one latency for each operation. */
    Round read(Latencies latencies, long bytes) throws IOException {
      long nanos = System.nanoTime() - startNanos;
      long client = ownCpuMillis() - clientCpuMillis;
      return new Round(
          latencies.count(), bytes, nanos, server.cpuMillis() - cpuMillis, client, latencies);
    }

    private static long ownCpuMillis() {
      return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
    }
  }

  static Round sum(List<Round> rounds) {
    return new Round(
        rounds.stream().mapToLong(Round::count).sum(),
        rounds.stream().mapToLong(Round::bytes).sum(),
        rounds.stream().mapToLong(Round::nanos).sum(),
        rounds.stream().mapToLong(Round::cpuMillis).sum(),
        rounds.stream().mapToLong(Round::clientCpuMillis).sum(),
        Latencies.join(rounds.stream().map(Round::latencies).toList()));
  }

  Round withCpuMillis(long millis) {
    return new Round(count, bytes, nanos, millis, clientCpuMillis, latencies);
  }

  double perSecond() {
    return count * 1e9 / nanos;
  }

  double megabytesPerSecond() {
    return bytes * 1e3 / nanos;
  }

  double cpuMillisEach() {
    return (double) cpuMillis / count;
  }
}
