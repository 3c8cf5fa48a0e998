package dev.staffetta.nemesis;

import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.process.CliProcess;
import dev.staffetta.store.disk.ReplicaDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Keeps backups and scrubs running during a scenario, so that replicas have open views while they
 * compact. A fault may make either fail; a scrub that finds differing replicas is a violation.
 */
final class BackgroundMaintenance implements AutoCloseable {
  private static final String NAME = "the background maintenance";
  private static final Duration SCRUB_PAUSE = Duration.ofSeconds(3);

  /** Each backup starts a JVM, which competes with the nodes for the CPU. */
  private static final Duration BACKUP_PAUSE = Duration.ofSeconds(15);

  private final ScenarioContext context;
  private final ProcessCluster cluster;
  private final ClusterAdmin admin;
  private final Path directory;
  private final ScheduledExecutorService executor = Executors.newScheduledThreadPool(2);
  private final AtomicInteger backups = new AtomicInteger();
  private final AtomicInteger scrubs = new AtomicInteger();

  private interface Task {
    void runAt(int position) throws IOException, InterruptedException;
  }

  /** Starts both. The cluster must neither gain nor lose nodes until the end. */
  BackgroundMaintenance(ScenarioContext context) throws IOException {
    this(context, 1);
  }

  /** Pauses this many times as long, for a scenario that needs the CPU itself. */
  BackgroundMaintenance(ScenarioContext context, int slowdown) throws IOException {
    this.context = context;
    this.cluster = context.cluster();
    this.admin = new ClusterAdmin(cluster);
    this.directory = Files.createDirectories(cluster.directory().resolve("background-backups"));
    repeat(this::scrub, SCRUB_PAUSE.multipliedBy(slowdown));
    repeat(this::backUp, BACKUP_PAUSE.multipliedBy(slowdown));
  }

  /** Lets the running backup finish, and makes another, which must succeed on a healthy cluster. */
  void end(Consumer<String> out) throws InterruptedException {
    executor.shutdown();
    if (!executor.awaitTermination(ScenarioContext.HEALS_WITHIN.toSeconds(), TimeUnit.SECONDS)) {
      context.recorder().complain(NAME, "the cluster", "a backup does not end");
    } else {
      try {
        backUp(0);
      } catch (IOException e) {
        context.recorder().complain(NAME, "the cluster", "a backup fails: " + e.getMessage());
      }
    }
    out.accept(
        "  in the background: %d backups completed, %d scrubs started"
            .formatted(backups.get(), scrubs.get()));
  }

  @Override
  public void close() throws IOException, InterruptedException {
    executor.shutdownNow();
    if (executor.awaitTermination(1, TimeUnit.MINUTES)) {
      ReplicaDirectory.delete(directory);
    }
  }

  private void repeat(Task task, Duration pause) {
    AtomicInteger attempts = new AtomicInteger();
    var unused =
        executor.scheduleWithFixedDelay(
            () -> {
              try {
                task.runAt(attempts.getAndIncrement() % cluster.numbers().size());
              } catch (IOException duringAFault) {
                // The next attempt goes to the next node.
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } catch (RuntimeException e) {
                context.recorder().complain(NAME, "the cluster", e.toString());
              }
            },
            0,
            pause.toSeconds(),
            TimeUnit.SECONDS);
  }

  /** Checks the results so far, and starts another scrub unless one is running. */
  private void scrub(int position) throws IOException, InterruptedException {
    ClusterStatus status =
        AdminJson.readResponse(
            admin.call("GET", "/v1/status", "", position, Duration.ZERO), ClusterStatus.class);
    boolean isRunning = false;
    for (ClusterStatus.PartitionStatus partition : status.partitions()) {
      for (ClusterStatus.ReplicaStatus replica : partition.replicas()) {
        isRunning |= replica.verification().filter(found -> found.running()).isPresent();
        if (replica.verification().filter(found -> found.differs()).isPresent()) {
          context
              .recorder()
              .complain(
                  NAME,
                  replica.node(),
                  "the replicas of partition " + partition.number() + " differ");
        }
      }
    }
    if (!isRunning) {
      admin.call("POST", "/v1/store/verify", "", position, Duration.ZERO);
      scrubs.incrementAndGet();
    }
  }

  private void backUp(int position) throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(List.of("backup", "create", directory.resolve("backups").toString()));
    arguments.addAll(List.of("--key-file", directory.resolve("key").toString()));
    arguments.addAll(CliProcess.at(cluster.process(cluster.numbers().get(position))));
    try (CliProcess create =
        new CliProcess(directory.resolve("create.log"), "-XX:TieredStopAtLevel=1", arguments)) {
      create.await();
    }
    backups.incrementAndGet();
  }
}
