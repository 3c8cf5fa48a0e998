package dev.staffetta.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.store.disk.ReplicaDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Three nodes with one partition of realistic mail. A follower is paused, stays away until the log
 * is truncated, and loses its disk; each time it is measured what it fetches and how long that
 * takes.
 */
final class CatchUpBenchmark {
  private static final long MEGABYTE = 1_000_000;
  private static final String APPLIED = "staffetta_store_applied_bytes_total";
  private static final String TRANSFERRED = "staffetta_store_transferred_bytes_total";
  private static final Duration TIMEOUT = Duration.ofMinutes(7);

  private final Path directory;
  private final String javaOptions;
  private final BiConsumer<String, String> out;
  private ServerProcess leader;
  private ServerProcess follower;
  private TargetServer target;

  CatchUpBenchmark(Path directory, String javaOptions, BiConsumer<String, String> out) {
    this.directory = directory;
    this.javaOptions = javaOptions;
    this.out = out;
  }

  void run() throws Exception {
    try (LoopbackCluster cluster = new LoopbackCluster(directory)) {
      start(cluster);
      RealisticSmtpLoad.send(target, 800 * MEGABYTE, 1);
      pause();
      stayAway();
      replaceDiskWhileIdle();
      replaceDiskUnderLoad();
    }
  }

  private void start(LoopbackCluster cluster) throws IOException, InterruptedException {
    cluster.start(
        List.of(
            "staffetta.store.partitions = 1",
            "staffetta.store.raft.truncate-after-bytes = 4M",
            "staffetta.store.raft.retain-bytes = 80M"),
        javaOptions);
    List<ServerProcess> nodes = cluster.nodes();
    leader = nodes.get(0);
    awaitHealthy();
    String name =
        AdminJson.read(leader.administer("", "status", "--json"), JsonNode.class)
            .at("/partitions/0/leader")
            .asText();
    leader = nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
    follower = nodes.get(leader == nodes.get(2) ? 1 : 2);
    target =
        new TargetServer(
            List.of(leader.ports().smtp()),
            List.of(leader.ports().imap()),
            TargetServer.numbered(20),
            "secret-of-the-load",
            false);
    cluster.addAccounts(target);
  }

  private void pause() throws Exception {
    awaitHealthy();
    double before = fetchedBytes();
    long begin = System.nanoTime();
    follower.signal("STOP");
    long missed = RealisticSmtpLoad.send(target, 51 * MEGABYTE, 2);
    TimeUnit.NANOSECONDS.sleep(begin + TimeUnit.SECONDS.toNanos(4) - System.nanoTime());
    follower.signal("CONT");
    awaitHealthy();
    // A node that was marked down opens its store again, and then counts from zero.
    double after = fetchedBytes();
    double fetched = after < before ? after : after - before;
    print(
        "a follower is paused",
        "missed %d MB, fetched %.0f MB, %.2f times",
        missed / MEGABYTE,
        fetched / MEGABYTE,
        fetched / missed);
  }

  private void stayAway() throws Exception {
    follower.kill();
    double before = leader.metric(APPLIED);
    RealisticSmtpLoad.send(target, 300 * MEGABYTE, 3);
    // Until then it counts as catching up, and the log is kept beyond its budget.
    Thread.sleep(33_000);
    try (RealisticSmtpLoad load = steadyLoad(MEGABYTE)) {
      double seconds = startFollower();
      double fetched = fetchedBytes();
      double missed = leader.metric(APPLIED) - before;
      load.stop();
      print(
          "away beyond the log, then 1 MB/s of mail",
          "missed %.0f MB, fetched %.0f MB, %.2f times; healthy after %.0f s",
          missed / MEGABYTE,
          fetched / MEGABYTE,
          fetched / missed,
          seconds);
    }
  }

  private void replaceDiskWhileIdle() throws Exception {
    wipeFollower();
    follower.launch();
    double seconds = awaitTransfer();
    double megabytes = follower.metric(TRANSFERRED) / MEGABYTE;
    print(
        "an empty disk, idle",
        "%.0f MB (compressed) in %.1f s, %.0f MB/s",
        megabytes,
        seconds,
        megabytes / seconds);
    awaitHealthy();
  }

  private void replaceDiskUnderLoad() throws Exception {
    Latencies usual;
    try (RealisticSmtpLoad load = steadyLoad(3 * MEGABYTE)) {
      Thread.sleep(30_000);
      usual = load.stop();
    }
    wipeFollower();
    follower.launch();
    // Starting a JVM on the same cores is not what is measured.
    awaitFirstBytes();
    try (RealisticSmtpLoad load = steadyLoad(3 * MEGABYTE)) {
      double seconds = awaitTransfer();
      Latencies during = load.stop();
      print(
          "an empty disk, 3 MB/s of mail",
          "%.0f MB/s; p99 of deliveries %.0f ms, usually %.0f ms, %.1f times",
          follower.metric(TRANSFERRED) / MEGABYTE / seconds,
          during.p99Millis(),
          usual.p99Millis(),
          during.p99Millis() / usual.p99Millis());
    }
  }

  private RealisticSmtpLoad steadyLoad(double bytesPerSecond) {
    return new RealisticSmtpLoad(target, 8, Long.MAX_VALUE, bytesPerSecond, 4);
  }

  private void wipeFollower() throws IOException, InterruptedException {
    follower.kill();
    ReplicaDirectory.delete(directory.resolve(follower.name()));
  }

  private double startFollower() throws IOException, InterruptedException {
    long begin = System.nanoTime();
    follower.start();
    awaitHealthy();
    return (System.nanoTime() - begin) / 1e9;
  }

  private void awaitFirstBytes() throws InterruptedException {
    poll(Duration.ofMillis(100), () -> follower.metric(TRANSFERRED) > 0);
  }

  /** The seconds from the first bytes until the node logs that the snapshot has arrived. */
  private double awaitTransfer() throws InterruptedException {
    awaitFirstBytes();
    long begin = System.nanoTime();
    poll(
        Duration.ofMillis(200),
        () -> {
          String log = Files.readString(follower.log());
          return log.lastIndexOf(": received as of")
              > log.lastIndexOf(": fetching missing message bodies");
        });
    return (System.nanoTime() - begin) / 1e9;
  }

  private double fetchedBytes() throws IOException {
    return follower.metric(APPLIED) + follower.metric(TRANSFERRED);
  }

  /** Until {@code status} exits with 0. */
  private void awaitHealthy() throws InterruptedException {
    poll(Duration.ofSeconds(1), () -> !leader.administer("", "status").isEmpty());
  }

  private interface Condition {
    /** A failure counts as false. */
    boolean holds() throws IOException, InterruptedException;
  }

  private static void poll(Duration interval, Condition condition) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    String last = "";
    while (System.nanoTime() < deadline) {
      try {
        if (condition.holds()) {
          return;
        }
      } catch (IOException e) {
        last = e.getMessage();
      }
      Thread.sleep(interval.toMillis());
    }
    throw new IllegalStateException(
        "the follower has not caught up within " + TIMEOUT + ": " + last);
  }

  @FormatMethod
  private void print(String what, @FormatString String format, Object... values) {
    out.accept(what, String.format(Locale.ROOT, format, values));
  }
}
