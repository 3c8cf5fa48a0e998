package dev.staffetta.load;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.math.Stats;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.config.ListenerService;
import dev.staffetta.node.NodeStartException;
import dev.staffetta.node.TestNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Measures what the mail trace and its log lines cost. Two nodes in this process, one with the
 * trace and one without, take turns receiving mail, so that both see the same compiled code and the
 * same noise. The argument is the number of seconds to measure.
 */
public final class TraceBenchmark {
  private static final int CONNECTIONS = 20;
  private static final int DEFAULT_SECONDS = 60;
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final int WARM_UP_PAIRS = 12;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ExecutorService senders = Executors.newFixedThreadPool(CONNECTIONS);
  private final Logger logLines =
      (Logger) LoggerFactory.getLogger("dev.staffetta.trace.DeliveryLogger");

  private record Round(long messages, long nanos) {
    double perSecond() {
      return messages * 1e9 / nanos;
    }

    Round plus(Round other) {
      return new Round(messages + other.messages, nanos + other.nanos);
    }
  }

  private TraceBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory("trace-benchmark");
    System.setProperty("logback.configurationFile", "logback.xml");
    System.setProperty("STAFFETTA_LOG", "FILE");
    System.setProperty("STAFFETTA_LOG_FILE", directory.resolve("node.log").toString());
    TraceBenchmark benchmark = new TraceBenchmark();
    try (TestNode with = start(directory.resolve("with"), "");
        TestNode without =
            start(directory.resolve("without"), "staffetta.delivery.trace.days = 0")) {
      benchmark.compare(
          with,
          without,
          (arguments.length == 0 ? DEFAULT_SECONDS : Integer.parseInt(arguments[0])) / 2);
    } finally {
      benchmark.senders.shutdownNow();
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
    System.exit(0);
  }

  private static TestNode start(Path data, String settings) throws NodeStartException {
    TestNode node = TestNode.start(data, settings);
    for (int i = 0; i < CONNECTIONS; i++) {
      node.addAccount(address(i), TestNode.PASSWORD);
    }
    return node;
  }

  private void compare(TestNode with, TestNode without, int pairs) throws Exception {
    for (int i = 0; i < WARM_UP_PAIRS; i++) {
      round(with, true);
      round(without, false);
    }
    long writerBefore = writerCpuNanos();
    Duration processBefore = processCpu();
    Round on = new Round(0, 0);
    Round off = new Round(0, 0);
    List<Double> ratios = new ArrayList<>();
    for (int i = 0; i < pairs; i++) {
      // The order alternates, so that a drift favours neither.
      boolean isOnFirst = i % 2 == 0;
      Round first = round(isOnFirst ? with : without, isOnFirst);
      Round second = round(isOnFirst ? without : with, !isOnFirst);
      on = on.plus(isOnFirst ? first : second);
      off = off.plus(isOnFirst ? second : first);
      ratios.add(
          isOnFirst
              ? first.perSecond() / second.perSecond()
              : second.perSecond() / first.perSecond());
    }
    Stats spread = Stats.of(ratios);
    double writer = (writerCpuNanos() - writerBefore) / 1e3 / on.messages();
    double process =
        processCpu().minus(processBefore).toNanos() / 1e3 / (on.messages() + off.messages());
    System.out.printf(
        Locale.ROOT,
        "4 KB by %d connections: %.0f/s with the trace, %.0f/s without%n",
        CONNECTIONS,
        on.perSecond(),
        off.perSecond());
    System.out.printf(
        Locale.ROOT,
        "throughput ratio %.3f (standard error %.3f over %d pairs of rounds)%n",
        on.perSecond() / off.perSecond(),
        spread.sampleStandardDeviation() / Math.sqrt(pairs),
        pairs);
    System.out.printf(
        Locale.ROOT,
        "CPU time per message: %.0f us in the trace writers, %.0f us in the process with its clients (%.1f %%)%n",
        writer,
        process,
        100 * writer / process);
  }

  private Round round(TestNode node, boolean isTraced) throws Exception {
    logLines.setLevel(isTraced ? Level.INFO : Level.OFF);
    long begin = System.nanoTime();
    List<Callable<Long>> connections =
        IntStream.range(0, CONNECTIONS)
            .<Callable<Long>>mapToObj(i -> () -> send(node, address(i), begin + ROUND.toNanos()))
            .toList();
    long messages = 0;
    for (Future<Long> sent : senders.invokeAll(connections)) {
      messages += sent.get();
    }
    return new Round(messages, System.nanoTime() - begin);
  }

  private static long send(TestNode node, String recipient, long endNanos) throws IOException {
    long count = 0;
    String body = ("x".repeat(78) + "\r\n").repeat(50);
    try (SmtpClient smtp = new SmtpClient(node.port(ListenerService.SMTP), TIMEOUT)) {
      for (; count == 0 || System.nanoTime() - endNanos < 0; count++) {
        String header =
            "From: dora@far.example\r\nSubject: load\r\nMessage-ID: <"
                + System.nanoTime()
                + "@far.example>\r\n\r\n";
        smtp.send(
            "dora@far.example",
            List.of(recipient),
            (header + body).getBytes(StandardCharsets.US_ASCII));
      }
    }
    return count;
  }

  private static String address(int number) {
    return "user" + number + "@" + TestNode.DOMAIN;
  }

  private static Duration processCpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private static long writerCpuNanos() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
        .filter(Objects::nonNull)
        .filter(thread -> thread.getThreadName().equals("trace-writer"))
        .mapToLong(thread -> threads.getThreadCpuTime(thread.getThreadId()))
        .sum();
  }
}
