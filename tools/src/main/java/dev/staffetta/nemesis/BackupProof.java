package dev.staffetta.nemesis;

import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.backup.shipping.ShippingStatus;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.CrashLogCheck;
import dev.staffetta.nemesis.history.BackupChecker;
import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.nemesis.history.FolderRead;
import dev.staffetta.nemesis.history.TimeSpan;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.FaultTimeline;
import dev.staffetta.nemesis.load.FinalReader;
import dev.staffetta.nemesis.load.HistoryRecorder;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.load.RoundContext;
import dev.staffetta.process.CliProcess;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.store.disk.ReplicaDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Takes a backup as each fault strikes. After the round it restores each into a new cluster with
 * another number of partitions, and has {@link BackupChecker} judge what IMAP reads there.
 */
final class BackupProof implements AutoCloseable {
  /** About what the command needs to start, so that the fault strikes while it reads. */
  private static final Duration HEAD_START = Duration.ofMillis(2500);

  /** For a move that the backup caught half-way, which its mailbox completes when it starts. */
  private static final Duration SETTLES_WITHIN = Duration.ofSeconds(10);

  private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

  private final ScenarioContext context;
  private final Consumer<String> out;
  private final Path directory;
  private final Path restoringProgram;
  private final ExecutorService executor = Executors.newSingleThreadExecutor();
  private final List<Future<Taken>> taken = new ArrayList<>();

  private record Taken(String id, TimeSpan span, int attempts) {}

  BackupProof(ScenarioContext context, Consumer<String> out) throws IOException {
    this(context, ServerProcess.repository(), out);
  }

  /** Has another release restore the backups and serve their mail. */
  BackupProof(ScenarioContext context, Path restoringProgram, Consumer<String> out)
      throws IOException {
    this(context, restoringProgram, context.cluster().directory().resolve("backup-proof"), out);
  }

  /** Keeps the backups and their key in this directory. */
  BackupProof(ScenarioContext context, Path restoringProgram, Path directory, Consumer<String> out)
      throws IOException {
    this.restoringProgram = restoringProgram;
    this.context = context;
    this.out = out;
    this.directory = Files.createDirectories(directory);
  }

  /** Generates a key, and returns the setting for a continuous backup into this directory. */
  static String continuousSetting(Path directory) throws IOException {
    Path key = Files.createDirectories(directory).resolve("key");
    Files.writeString(key, UUID.randomUUID().toString());
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    return """
        staffetta.backup {
          destination = "%s", key-file = "%s", continuous { enabled = true, interval = 1s }
        }"""
        .formatted(Files.createDirectories(directory.resolve("backups")), key);
  }

  /** Waits until the continuous backup has all that is acknowledged now, and returns its time. */
  Instant awaitShipped() throws IOException, InterruptedException {
    Instant now = Instant.now();
    if (!Await.within(
        ScenarioContext.HEALS_WITHIN,
        () -> shipping().upTo().map(Instant::parse).filter(now::isBefore).isPresent())) {
      throw new IOException("the continuous backup does not catch up: " + shipping());
    }
    return Instant.now();
  }

  private ShippingStatus shipping() throws IOException, InterruptedException {
    return AdminJson.readResponse(
        new ClusterAdmin(context.cluster())
            .call("GET", "/v1/backup/continuous", "", 0, ScenarioContext.HEALS_WITHIN),
        ShippingStatus.class);
  }

  /** Restores and checks the present state from the continuous backup. */
  List<Violation> checkShipped() throws IOException, InterruptedException {
    long began = context.recorder().now();
    awaitShipped();
    return check(new Taken("now", new TimeSpan(began, context.recorder().now()), 1));
  }

  /** Begins a backup at a random node shortly before a fault that is due after this time. */
  void takeDuring(Duration beforeFault, Random random) {
    List<Integer> nodes = new ArrayList<>(context.cluster().numbers());
    Collections.shuffle(nodes, random);
    long start = System.nanoTime() + beforeFault.minus(HEAD_START).toNanos();
    taken.add(
        executor.submit(
            () -> {
              TimeUnit.NANOSECONDS.sleep(start - System.nanoTime());
              return take(nodes);
            }));
  }

  /** Takes a backup, and returns when it is complete. */
  void takeNow() throws IOException, InterruptedException {
    taken.add(CompletableFuture.completedFuture(take(context.cluster().numbers())));
  }

  /** Restores and checks the backups since the last call. */
  List<Violation> check() throws IOException, InterruptedException {
    List<Violation> violations = new ArrayList<>();
    while (!taken.isEmpty()) {
      try {
        violations.addAll(check(taken.remove(0).get()));
      } catch (ExecutionException e) {
        violations.add(
            new Violation("a backup survives faults", e.getCause().getMessage(), List.of()));
      }
    }
    return violations;
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }

  /** Takes a backup, trying the next node if one is down. */
  private Taken take(List<Integer> nodes) throws IOException, InterruptedException {
    Path log = directory.resolve("create.log");
    for (int attempt = 1; ; attempt++) {
      long began = context.recorder().now();
      List<String> arguments = arguments("backup", "create");
      arguments.addAll(CliProcess.at(context.cluster().process(nodes.get(attempt % nodes.size()))));
      try (CliProcess create = new CliProcess(log, QUICK_START, arguments)) {
        create.await();
        String id =
            Pattern.compile("backup (\\S+) saved")
                .matcher(Files.readString(log))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        return new Taken(id, new TimeSpan(began, context.recorder().now()), attempt);
      } catch (IOException e) {
        if (attempt == 30
            || !e.getMessage().matches("(?s).*(cannot connect|no response|unavailable).*")) {
          throw e;
        }
      }
    }
  }

  private List<Violation> check(Taken backup) throws IOException, InterruptedException {
    // A failed restore leaves its directory behind, and a soak then goes on with the next backup.
    Path data = Files.createTempDirectory(directory, "restored");
    List<Violation> violations = new ArrayList<>();
    try (ServerProcess node =
        new ServerProcess(data, "node1", List.of("staffetta.store.partitions = 2"), QUICK_START)) {
      List<String> arguments = arguments("restore");
      arguments.addAll(
          List.of("--at", backup.id(), "--config", data.resolve("node1.conf").toString()));
      try (CliProcess restore =
          new CliProcess(
              restoringProgram, directory.resolve("restore.log"), QUICK_START, arguments)) {
        restore.await();
      }
      node.install(restoringProgram);
      node.start();
      String name =
          "backup %s (%s, attempt %d): ".formatted(backup.id(), backup.span(), backup.attempts());
      violations.addAll(
          checkRestored(
              context,
              List.of(new NodeAddress("restored", node.ports())),
              backup.span(),
              line -> out.accept(name + line)));
    }
    violations.addAll(CrashLogCheck.run(data));
    if (violations.isEmpty()) {
      ReplicaDirectory.delete(data);
    }
    return violations;
  }

  /** Compares what restored nodes serve with the history of the cluster that was backed up. */
  static List<Violation> checkRestored(
      ScenarioContext context, List<NodeAddress> nodes, TimeSpan backupTime, Consumer<String> out)
      throws InterruptedException {
    long deadline = System.nanoTime() + SETTLES_WITHIN.toNanos();
    int attempts = 0;
    List<Violation> violations;
    do {
      violations = read(context, nodes, backupTime, out);
    } while (!violations.isEmpty() && (++attempts < 2 || System.nanoTime() < deadline));
    return violations;
  }

  private static List<Violation> read(
      ScenarioContext context, List<NodeAddress> nodes, TimeSpan backupTime, Consumer<String> out)
      throws InterruptedException {
    RoundContext live = context.scene();
    HistoryRecorder recorder = new HistoryRecorder();
    RoundContext roundContext =
        new RoundContext(
            live.accounts(),
            live.password(),
            recorder,
            new FaultTimeline(),
            live.over(),
            live.quiet());
    new FinalReader(roundContext, nodes).read(Duration.ofMinutes(1), true);
    Map<Folder, FolderRead> reads = new HashMap<>();
    recorder.history().reads().forEach(read -> reads.put(read.folder(), read));
    List<Violation> violations =
        new ArrayList<>(
            BackupChecker.check(
                context.recorder().history().operations(),
                backupTime,
                List.copyOf(reads.values())));
    recorder
        .history()
        .complaints()
        .forEach(
            complaint ->
                violations.add(
                    new Violation("a backup is readable", complaint.toString(), List.of())));
    out.accept(
        "%d messages restored, %d violations"
            .formatted(
                reads.values().stream().mapToInt(read -> read.messages().size()).sum(),
                violations.size()));
    return violations;
  }

  /** A command with the destination and its key. */
  List<String> arguments(String... command) {
    List<String> arguments = new ArrayList<>(List.of(command));
    arguments.addAll(
        List.of(
            directory.resolve("backups").toString(),
            "--key-file",
            directory.resolve("key").toString()));
    return arguments;
  }
}
