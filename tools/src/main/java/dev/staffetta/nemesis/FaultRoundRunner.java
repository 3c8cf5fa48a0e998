package dev.staffetta.nemesis;

import dev.staffetta.nemesis.ScenarioContext.Accounts;
import dev.staffetta.nemesis.fault.Breakpoints;
import dev.staffetta.nemesis.fault.FaultKind;
import dev.staffetta.nemesis.fault.FaultPlan;
import dev.staffetta.nemesis.fault.Nemesis;
import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.StoreAudit;
import dev.staffetta.nemesis.fault.StoreCheck;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.nemesis.load.IdentityLoad;
import dev.staffetta.nemesis.load.RoundContext;
import dev.staffetta.nemesis.load.SharingProof;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Rounds of load and faults on one cluster, each checked against the whole history. */
final class FaultRoundRunner implements AutoCloseable {
  private static final int FAULT_FREE_MILLIS = 3_000;

  /**
   * Small and short enough that every round has compactions and passivations, and a long absence
   * needs a transfer.
   */
  static final List<String> SETTINGS =
      List.of(
          "staffetta.store.raft.retain-bytes = 9M",
          "staffetta.store.volumes.size-bytes = 4M",
          "staffetta.accounts.idle-timeout = 300ms",
          "staffetta.mailboxes.idle-timeout = 300ms",
          "staffetta.mailboxes.undelete.retention = 10s",
          "staffetta.store.contents.grace = 45s",
          "staffetta.store.contents.sweep-interval = 2s");

  /** Each partition costs threads and heartbeats on all nodes, which share one machine. */
  private static final int MAX_PARTITIONS = 24;

  private static final String RENAMED = "renamed@example.com";

  private final StoreAudit audit;
  private final ScenarioContext context;
  private final List<FaultKind> kinds;
  private final Set<FaultKind> usedKinds = EnumSet.noneOf(FaultKind.class);
  private final Random random;
  private final Consumer<String> out;
  private final Queue<SplitFault> plannedSplits = new ArrayDeque<>();
  private final Optional<RotationProof> rotations;
  private Optional<SplitInjector> splits = Optional.empty();
  private Optional<BackupProof> backups = Optional.empty();

  /** Starts a cluster without encryption. */
  FaultRoundRunner(
      Path directory,
      int nodes,
      int accounts,
      List<FaultKind> kinds,
      long seed,
      String javaOptions,
      Consumer<String> out)
      throws IOException, InterruptedException {
    this(directory, nodes, accounts, kinds, seed, javaOptions, false, out);
  }

  /**
   * Starts the cluster.
   *
   * @param directory an empty, absolute data directory
   * @param kinds the faults to choose from
   * @param javaOptions extra JVM options for each node
   * @param isEncrypted encrypts the cluster, and injects each fault during a rotation of its key
   * @param out receives progress messages
   */
  FaultRoundRunner(
      Path directory,
      int nodes,
      int accounts,
      List<FaultKind> kinds,
      long seed,
      String javaOptions,
      boolean isEncrypted,
      Consumer<String> out)
      throws IOException, InterruptedException {
    this.random = new Random(seed);
    this.out = out;
    this.kinds = new ArrayList<>(kinds);
    boolean maySplit = kinds.contains(FaultKind.SPLIT);
    String agent = maySplit ? Breakpoints.javaOption(directory) : "";
    List<String> settings = new ArrayList<>(SETTINGS);
    settings.addAll(SplitInjector.SETTINGS);
    if (isEncrypted) {
      // A key inside the data directory would be reported as a problem.
      Path key = directory.resolveSibling(directory.getFileName() + ".key");
      settings.add(ServerProcess.masterKeySetting(key));
    }
    boolean strikesDisks =
        Stream.of(FaultKind.DISK, FaultKind.SLOW, FaultKind.POWER, FaultKind.AWAY, FaultKind.SPLIT)
            .anyMatch(kinds::contains);
    ProcessCluster cluster =
        new ProcessCluster(
            directory,
            String.join(" ", ProcessCluster.JAVA_OPTIONS, javaOptions, agent),
            strikesDisks,
            settings);
    if (strikesDisks && !cluster.hasSmallDisks()) {
      this.kinds.removeAll(List.of(FaultKind.DISK, FaultKind.POWER));
      out.accept(ProcessCluster.NO_DISKS);
    }
    if (nodes == 1) {
      this.kinds.removeAll(List.of(FaultKind.CUT, FaultKind.AWAY, FaultKind.FLIP, FaultKind.LOSE));
    }
    this.context = ScenarioContext.set(cluster, nodes, Accounts.numbered(accounts), out);
    this.audit = new StoreAudit(cluster, context.recorder());
    this.rotations = isEncrypted ? Optional.of(new RotationProof(context, out)) : Optional.empty();
    try {
      if (maySplit) {
        splits = Optional.of(new SplitInjector(context, audit, random, out));
      }
      cluster.administer(
          ScenarioContext.HEALS_WITHIN,
          out,
          "domains: [" + IdentityLoad.OTHER_DOMAIN + "]",
          "apply",
          "-");
      context.reserve(RENAMED);
      cluster.administer(
          ScenarioContext.HEALS_WITHIN,
          out,
          SharingProof.accounts(context.scene().password()),
          "apply",
          "-");
    } catch (IOException | InterruptedException | RuntimeException e) {
      context.close();
      throw e;
    }
  }

  /** From now on, injects each fault during a backup. */
  void takeBackups() throws IOException {
    backups = Optional.of(new BackupProof(context, out));
  }

  /** The next splits get these faults, instead of random ones. */
  void planSplits(SplitFault... faults) {
    plannedSplits.addAll(List.of(faults));
  }

  /** Runs one round, and returns its violations. */
  List<Violation> run(int round, int faults) throws IOException, InterruptedException {
    return run(round, Collections.nCopies(faults, kinds));
  }

  /** Runs a round, choosing each fault from its list of kinds. */
  List<Violation> run(int round, List<List<FaultKind>> faults)
      throws IOException, InterruptedException {
    context.recorder().forgetReads();
    context.trimMailboxes(round);
    if (splits.isPresent()) {
      long wanted = faults.stream().filter(choice -> choice.contains(FaultKind.SPLIT)).count();
      splits.get().prepare((int) Math.min(wanted, MAX_PARTITIONS - splits.get().partitions()));
    }
    long before = context.recorder().acknowledged();
    ProcessCluster cluster = context.cluster();
    Nemesis nemesis = new Nemesis(cluster, context.recorder(), context.disturbances(), audit);
    RoundContext roundContext = context.scene();
    double healthyAfterSeconds;
    IdentityLoad identity =
        new IdentityLoad(
            RENAMED,
            cluster.addresses(),
            cluster.process(1).adminToken(),
            roundContext,
            random.nextLong());
    SharingProof sharing = new SharingProof(roundContext, cluster.addresses(), round);
    sharing.prepare();
    try (ClientLoad load = new ClientLoad(roundContext, cluster.addresses(), 2, random);
        BackgroundMaintenance maintenance = new BackgroundMaintenance(context)) {
      load.changeIdentity(identity, cluster.addresses(), random);
      load.moveBetweenAccounts(sharing, cluster.addresses(), round);
      for (List<FaultKind> choice : faults) {
        FaultKind kind = choose(choice);
        if (kind == FaultKind.SPLIT) {
          split(round);
        } else {
          inject(round, kind, nemesis);
        }
      }
      long healed = context.recorder().now();
      nemesis.expectAllReady(ScenarioContext.HEALS_WITHIN);
      healthyAfterSeconds = (context.recorder().now() - healed) / 1e9;
      // Also run some load on the healthy cluster.
      Thread.sleep(FAULT_FREE_MILLIS);
      load.end();
      maintenance.end(out);
    }
    if (rotations.isPresent()) {
      rotations.get().expectFinished();
    }
    sharing.check();
    audit.run(List.of());
    List<Violation> violations = new ArrayList<>(context.settle());
    violations.addAll(StoreCheck.run(cluster, out));
    if (backups.isPresent()) {
      violations.addAll(backups.get().check());
    }
    out.accept(
        String.format(
            Locale.ROOT,
            "round %d: %d acknowledged, %d renames, %d suspensions, %d moves between accounts, all nodes ready %.1f s after the last fault, %s",
            round,
            context.recorder().acknowledged() - before,
            identity.renames(),
            identity.suspensions(),
            sharing.moves(),
            healthyAfterSeconds,
            violations.isEmpty() ? "all promises hold" : violations.size() + " VIOLATIONS"));
    return violations;
  }

  /**
   * Repeats a kind only after all the others, so that a short run has them all. Once there are
   * enough partitions, replaces a split by another kind of fault, or else by a kill.
   */
  private FaultKind choose(List<FaultKind> choice) {
    List<FaultKind> possible = new ArrayList<>(choice);
    possible.retainAll(kinds);
    if (splits.filter(injector -> injector.partitions() < MAX_PARTITIONS).isEmpty()) {
      possible.remove(FaultKind.SPLIT);
    }
    if (possible.isEmpty()) {
      return FaultKind.KILL;
    }
    if (usedKinds.containsAll(possible)) {
      possible.forEach(usedKinds::remove);
    }
    possible.removeAll(usedKinds);
    FaultKind kind = possible.get(random.nextInt(possible.size()));
    usedKinds.add(kind);
    return kind;
  }

  private void inject(int round, FaultKind kind, Nemesis nemesis)
      throws IOException, InterruptedException {
    ProcessCluster cluster = context.cluster();
    FaultPlan plan =
        FaultPlan.random(
            random, cluster.numbers(), new HashSet<>(cluster.leaders().values()), kind);
    out.accept("round " + round + ": " + describe(plan));
    backups.ifPresent(proof -> proof.takeDuring(plan.before(), random));
    if (rotations.isPresent()) {
      rotations.get().begin(plan.before(), random);
      nemesis.carryOut(new FaultPlan(plan.fault(), Duration.ZERO, plan.lasts()));
    } else {
      nemesis.carryOut(plan);
    }
  }

  private void split(int round) throws IOException, InterruptedException {
    SplitFault fault =
        plannedSplits.isEmpty()
            ? SplitFault.random(context.cluster().numbers().size(), random)
            : plannedSplits.remove();
    out.accept("round " + round + ": a split with " + fault);
    backups.ifPresent(proof -> proof.takeDuring(Duration.ofSeconds(3), random));
    if (rotations.isPresent()) {
      rotations.get().begin(Duration.ZERO, random);
    }
    splits.orElseThrow().split(fault);
  }

  private static String describe(FaultPlan plan) {
    return String.format(
        Locale.ROOT,
        "after %.1f s for %.1f s %s",
        plan.before().toMillis() / 1e3,
        plan.lasts().toMillis() / 1e3,
        plan.fault());
  }

  void report(List<Violation> violations) {
    context.report(violations);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    backups.ifPresent(BackupProof::close);
    context.close();
  }
}
