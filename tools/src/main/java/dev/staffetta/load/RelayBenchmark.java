package dev.staffetta.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Locale;
import java.util.function.BiConsumer;

/** Measures accepting and relaying outbound mail. */
final class RelayBenchmark {
  private static final Duration ARRIVE_WITHIN = Duration.ofMinutes(20);
  private static final int SAMPLE_MILLIS = 100;

  /** Warm-up messages, so that JIT-compiled code is measured. */
  private static final int MAX_WARM_UP = 10_000;

  private final Path directory;
  private final int messages;
  private final int destinations;
  private final int connections;
  private final int bodyBytes;
  private final String javaOptions;
  private final BiConsumer<String, String> out;

  /**
   * Creates the benchmark.
   *
   * @param directory an empty, absolute data directory
   * @param out receives each result's label and value
   */
  RelayBenchmark(
      Path directory,
      int messages,
      int destinations,
      int connections,
      int bodyBytes,
      String javaOptions,
      BiConsumer<String, String> out) {
    this.directory = directory;
    this.messages = messages;
    this.destinations = destinations;
    this.connections = connections;
    this.bodyBytes = bodyBytes;
    this.javaOptions = javaOptions;
    this.out = out;
  }

  private record Figures(double perSecond, double cpuMillis) {}

  /** Relays to fast destinations, optionally comparing with Postfix. */
  void run(boolean besidePostfix) throws Exception {
    Figures own;
    try (SinkDestinations to = new SinkDestinations(destinations);
        StaffettaRelay server = new StaffettaRelay(place("staffetta"), to, javaOptions)) {
      own = measure(server, to);
    }
    if (besidePostfix) {
      // Postfix's processes do not run as root.
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
      try (SinkDestinations to = new SinkDestinations(destinations);
          PostfixRelay server = new PostfixRelay(place("postfix"), to)) {
        Figures other = measure(server, to);
        out.accept(
            "Staffetta / Postfix",
            String.format(
                Locale.ROOT,
                "%.2f of the messages a second, %.2f of the processor time each",
                own.perSecond() / other.perSecond(),
                own.cpuMillis() / other.cpuMillis()));
      }
    }
  }

  private Path place(String name) throws IOException {
    return Files.createDirectories(directory.resolve(name));
  }

  private Figures measure(RelayServer server, SinkDestinations to) throws Exception {
    out.accept(server.name() + ", memory before", megabytes(server.memoryBytes()));
    int warmUp = Math.min(messages, MAX_WARM_UP);
    RelayLoad.submit(server, to, warmUp, connections, bodyBytes);
    awaitAll(server, to, warmUp);
    to.forgetAll();
    long cpuBefore = server.cpuMillis();
    long began = System.nanoTime();
    SmtpLoad.Measured submitted = RelayLoad.submit(server, to, messages, connections, bodyBytes);
    long peak = awaitAll(server, to, messages);
    if (to.signedCopies() < messages) {
      throw new IOException(server.name() + " has not signed all messages");
    }
    double seconds = (to.lastNanos() - began) / 1e9;
    double cpu = (double) (server.cpuMillis() - cpuBefore) / messages;
    out.accept(server.name() + ", accepted", submitted.toString());
    out.accept(
        server.name() + ", first submission to last arrival",
        String.format(
            Locale.ROOT,
            "%,8.0f/s   %d messages in %.1f s, %d copies, %d connections   processor %.2f ms each   %s",
            messages / seconds,
            messages,
            seconds,
            to.copies(),
            to.connections(),
            cpu,
            megabytes(peak)));
    return new Figures(messages / seconds, cpu);
  }

  /** Waits until all messages have arrived, and returns the peak memory use. */
  private static long awaitAll(RelayServer server, SinkDestinations to, int count)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + ARRIVE_WITHIN.toNanos();
    long peak = server.memoryBytes();
    while (to.reached() < count) {
      if (System.nanoTime() > deadline) {
        throw new IOException(
            "only " + to.reached() + " of " + count + " arrived within " + ARRIVE_WITHIN);
      }
      Thread.sleep(SAMPLE_MILLIS);
      peak = Math.max(peak, server.memoryBytes());
    }
    return peak;
  }

  private static String megabytes(long bytes) {
    return bytes / (1024 * 1024) + " MB";
  }
}
