package dev.staffetta.nemesis;

import dev.staffetta.admin.cluster.ClusterStatus;
import dev.staffetta.admin.cluster.ClusterStatus.PartitionStatus;
import dev.staffetta.admin.endpoint.AdminJson;
import dev.staffetta.load.Argon2Cost;
import dev.staffetta.nemesis.RecoveryTrigger.Begun;
import dev.staffetta.nemesis.fault.Breakpoints;
import dev.staffetta.nemesis.fault.ClusterAdmin;
import dev.staffetta.nemesis.fault.OverlappingFaults;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.StoreAudit;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.ArchiveProof;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.load.RoundContext;
import dev.staffetta.nemesis.load.SearchLoad;
import dev.staffetta.nemesis.load.SharingProof;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.store.fileerasure.ErasureStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Faults in a row: each round causes a {@link Recovery}, waits until it has begun, and strikes
 * again inside it. The cluster has encryption, continuous backup, an archive copy, search and
 * shares.
 */
final class DoubleFaultScenario implements Scenario {
  static final int PARTITIONS = 2;

  private static final int NODES = 3;
  private static final int SLOWDOWN = 10;
  private static final Duration LIMIT = ScenarioContext.HEALS_WITHIN;

  private static final List<String> SETTINGS =
      List.of(
          "staffetta.store.partitions = " + PARTITIONS,
          "staffetta.store.raft.truncate-after-bytes = 2M",
          "staffetta.store.raft.retain-bytes = 3M",
          "staffetta.store.volumes.size-bytes = 4M",
          "staffetta.mailboxes.undelete.retention = 10s",
          // An erasure waits this long before it touches a file.
          "staffetta.store.contents.grace = 5s",
          "staffetta.store.contents.sweep-interval = 2s",
          // A quorum can be lost for longer than the clients wait for a reply.
          "staffetta.delivery.partial-delivery-timeout = 30s",
          Argon2Cost.NEGLIGIBLE.setting());

  private final ScenarioContext context;
  private final ProcessCluster cluster;
  private final ClusterAdmin admin;
  private final OverlappingFaults faults;
  private final StoreAudit audit;
  private final RotationProof rotations;
  private final BackupProof backups;
  private final List<Recovery> recoveries;
  private final SplittableRandom seeds;
  private final Consumer<String> out;

  /** Both are confined to the scenario's thread. */
  private int partitions = PARTITIONS;

  private long archivedFrom;

  /** Starts the cluster, for one round of each of these recoveries. */
  DoubleFaultScenario(
      Path directory,
      List<Recovery> recoveries,
      long seed,
      String javaOptions,
      Consumer<String> out)
      throws IOException, InterruptedException {
    this.recoveries = List.copyOf(recoveries);
    this.seeds = new SplittableRandom(seed);
    this.out = out;
    // Keys and backups do not belong into a data directory.
    Path data = directory.resolve("cluster");
    Path backupDirectory = directory.resolve("backup");
    List<String> settings = new ArrayList<>(SETTINGS);
    settings.addAll(SplitInjector.SETTINGS);
    settings.add(ServerProcess.masterKeySetting(directory.resolve("master.key")));
    settings.add(BackupProof.continuousSetting(backupDirectory));
    String options =
        String.join(" ", ProcessCluster.JAVA_OPTIONS, javaOptions, Breakpoints.javaOption(data));
    this.cluster = new ProcessCluster(data, options, true, settings);
    if (!cluster.hasSmallDisks()) {
      out.accept(ProcessCluster.NO_DISKS);
    }
    // One in each partition, and one that the first split moves.
    List<String> accounts =
        IntStream.rangeClosed(0, PARTITIONS)
            .mapToObj(partition -> AccountPartitioner.stayingIn(partition, PARTITIONS))
            .toList();
    this.context = ScenarioContext.set(cluster, NODES, started -> accounts, out);
    this.admin = new ClusterAdmin(cluster);
    this.faults = new OverlappingFaults(cluster, context.recorder(), context.disturbances());
    this.audit = new StoreAudit(cluster, context.recorder());
    this.rotations = new RotationProof(context, out);
    this.backups = new BackupProof(context, ServerProcess.repository(), backupDirectory, out);
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    RoundContext round = context.scene();
    List<NodeAddress> nodes = cluster.addresses();
    SharingProof sharing = new SharingProof(round, nodes, 1);
    prepare(sharing);
    Random random = new Random(seeds.nextLong());
    try (ClientLoad load = new ClientLoad(round.slowed(SLOWDOWN), nodes, 1, random);
        ClientLoad appends = new ClientLoad(context.scene(), List.of(), 0, random)) {
      load.moveBetweenAccounts(sharing, nodes.subList(0, 1), random.nextLong());
      for (int i = 0; i < NODES; i++) {
        load.search(nodes.get(i), random);
        appends.appendSmall(nodes.get(i), context.accounts().get(i), random);
      }
      for (int i = 0; i < recoveries.size(); i++) {
        out.accept("round " + (i + 1) + ": " + recoveries.get(i));
        strikeInside(recoveries.get(i), i + 1);
      }
      appends.end();
      load.end();
      return check(sharing);
    }
  }

  /** A cluster that is stuck may still have faults, so its store is not checked. */
  @Override
  public List<Violation> runAndCheckStore() throws InterruptedException {
    try {
      return Scenario.super.runAndCheckStore();
    } catch (IOException stuck) {
      List<Violation> violations = new ArrayList<>(context.checkSoFar());
      violations.add(new Violation("each recovery begins and ends", stuck.toString(), List.of()));
      return violations;
    }
  }

  private void prepare(SharingProof sharing) throws IOException, InterruptedException {
    context.importAccounts(List.of(ArchiveProof.ACCOUNT, RestoreProbe.ACCOUNT));
    Path file = cluster.directory().resolve("sharing.yaml");
    Files.writeString(file, SharingProof.accounts(context.scene().password()));
    context.administer("apply", file.toString());
    context.administer("domain", "set", "example.com", "archive-account=" + ArchiveProof.ACCOUNT);
    archivedFrom = context.recorder().now() + ArchiveProof.BEGINS_WITHIN.toNanos();
    sharing.prepare();
    backups.awaitShipped();
  }

  private void strikeInside(Recovery recovery, int round) throws IOException, InterruptedException {
    // Each part has its own choices, so that what happens in one does not change the others.
    StrikeSequence strikes = new StrikeSequence(context, faults, new Random(seeds.nextLong()), out);
    Optional<RestoreProbe> restore =
        recovery == Recovery.RESTORE
            ? Optional.of(new RestoreProbe(context, backups, "Saved" + round))
            : Optional.empty();
    if (recoveries.subList(0, round - 1).contains(recovery)) {
      awaitBackgroundWork();
    }
    strikes.awaitWrites();
    RecoveryTrigger trigger =
        new RecoveryTrigger(
            context, faults, strikes, awaitCaughtUp(), new Random(seeds.nextLong()));
    Begun begun =
        switch (recovery) {
          case ELECTION -> trigger.election();
          case REFILL -> trigger.refill();
          case SNAPSHOT -> trigger.snapshot();
          case SPLIT -> {
            partitions++;
            yield trigger.split();
          }
          case ROTATION -> trigger.rotation(rotations);
          case ERASURE -> trigger.erasure();
          case RESTORE -> trigger.restore(restore.orElseThrow());
        };
    strikes.strikeInside(begun, trigger);
    strikes.end(begun);
    awaitCaughtUp();
    faults.noteHealthy();
    strikes.say("every replica has caught up");
    if (restore.isPresent()) {
      restore.get().check();
    }
    if (faults.rottenNode().isPresent() && round < recoveries.size()) {
      // A damaged volume holds up a rotation or an erasure until a scrub has repaired it.
      auditReplicas();
    }
  }

  /** Waits until every replica has applied what its leader had when all were ready. */
  private ClusterStatus awaitCaughtUp() throws IOException, InterruptedException {
    Await.until(
        "all nodes are ready",
        LIMIT,
        () -> {
          faults.requireNoneHasExited();
          return cluster.awaitReady(Duration.ofMillis(1)).isEmpty();
        });
    ClusterStatus settled = admin.await(1, "all replicas are ready", LIMIT, this::isSettled);
    return admin.await(
        1,
        "all replicas have caught up",
        LIMIT,
        status ->
            isSettled(status)
                && status.partitions().stream()
                    .allMatch(now -> hasReached(now, settled.partitions().get(now.number()))));
  }

  private boolean isSettled(ClusterStatus status) {
    return status.partitions().size() == partitions && ClusterAdmin.isSettled(status, NODES);
  }

  private static boolean hasReached(PartitionStatus now, PartitionStatus earlier) {
    return now.replicas().stream().allMatch(one -> one.appliedIndex() >= earlier.appliedIndex());
  }

  private void auditReplicas() throws IOException, InterruptedException {
    List<Integer> rotten = faults.rottenNode().stream().toList();
    for (int node : cluster.numbers()) {
      // A node that misses a split, or loses power in it, fetches the new partition.
      IntStream.range(rotten.contains(node) ? 0 : PARTITIONS, partitions)
          .forEach(partition -> audit.allowRebuild(node, partition));
    }
    audit.run(rotten);
  }

  private void awaitBackgroundWork() throws IOException, InterruptedException {
    rotations.expectFinished();
    if (!Await.within(LIMIT, () -> isFinished(erasure()))) {
      throw new IOException("the erasure does not finish: " + erasure());
    }
  }

  private ErasureStatus erasure() throws IOException, InterruptedException {
    return AdminJson.readResponse(
        admin.call("GET", "/v1/store/erasure", "", 0, LIMIT), ErasureStatus.class);
  }

  private static boolean isFinished(ErasureStatus status) {
    Instant erased = status.erasedBefore().map(Instant::parse).orElse(Instant.MIN);
    return status.requestedAt().map(Instant::parse).filter(erased::isBefore).isEmpty();
  }

  private List<Violation> check(SharingProof sharing) throws IOException, InterruptedException {
    auditReplicas();
    awaitBackgroundWork();
    awaitCaughtUp();
    sharing.check();
    for (NodeAddress node : cluster.addresses()) {
      for (String account : context.accounts()) {
        new SearchLoad(node, context.scene(), 0).searchAll(account);
      }
    }
    Await.within(
        LIMIT,
        () -> ArchiveProof.isComplete(context.scene(), cluster.addresses().get(0), archivedFrom));
    int copies = ArchiveProof.check(context.scene(), cluster.addresses().get(0), archivedFrom);
    List<Violation> violations = new ArrayList<>(context.settle());
    out.accept(
        "%d acknowledged, %d archive copies, %d moves between accounts, %d violations"
            .formatted(
                context.recorder().acknowledged(), copies, sharing.moves(), violations.size()));
    violations.addAll(backups.checkShipped());
    return violations;
  }

  @Override
  public ProcessCluster cluster() {
    return cluster;
  }

  @Override
  public void report(List<Violation> violations) {
    context.report(violations);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    backups.close();
    context.close();
  }
}
