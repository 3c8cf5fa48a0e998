package dev.staffetta.nemesis;

import dev.staffetta.nemesis.fault.ProcessCluster;
import dev.staffetta.nemesis.fault.StoreAudit;
import dev.staffetta.nemesis.history.Violation;
import dev.staffetta.nemesis.load.ClientLoad;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Goes from the previous release to this one, back, forward again, finalizes, and restarts once
 * more: one node at a time, under the load of a {@link RollingRestartScenario}. If both have the
 * same feature level, there is nothing to finalize.
 */
final class UpgradeScenario implements Scenario {
  private static final int ROAMING = 3;

  /** At full speed, the clients fill the store faster than the backups can read it. */
  private static final int SLOWDOWN = 10;

  private final Path previousRelease;
  private final ProcessCluster cluster;
  private final ScenarioContext context;
  private final NodeRestarter restarter;
  private final FinalizationProbe finalization;
  private final boolean raisesLevel;
  private final UndeleteProbe undelete;
  private final LargeMailboxProbe largeMailbox;
  private final Random random;
  private final Consumer<String> out;

  UpgradeScenario(Path directory, int nodes, int accounts, long seed, Consumer<String> out)
      throws IOException, InterruptedException {
    this.previousRelease = PreviousRelease.build(out);
    this.cluster = ProcessCluster.of(previousRelease, directory, List.of());
    this.context =
        ScenarioContext.set(cluster, nodes, ScenarioContext.Accounts.numbered(accounts), out);
    this.restarter = new NodeRestarter(context, out);
    this.finalization = new FinalizationProbe(context, previousRelease, out);
    this.raisesLevel = finalization.isNeeded();
    this.undelete = new UndeleteProbe(cluster);
    this.largeMailbox = new LargeMailboxProbe(context);
    this.random = new Random(seed);
    this.out = out;
  }

  @Override
  public List<Violation> run() throws IOException, InterruptedException {
    try (BackupProof backup = new BackupProof(context, previousRelease, out)) {
      runUnderLoad(backup);
      if (raisesLevel) {
        finalization.expectJoinRefused();
      }
      new StoreAudit(cluster, context.recorder()).run(List.of());
      List<Violation> violations = new ArrayList<>(context.settle());
      out.accept("the previous release restores a backup from before the finalization");
      violations.addAll(backup.check());
      return violations;
    }
  }

  @Override
  public ProcessCluster cluster() {
    return context.cluster();
  }

  @Override
  public void report(List<Violation> violations) {
    context.report(violations);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    context.close();
  }

  private void runUnderLoad(BackupProof backup) throws IOException, InterruptedException {
    try (ClientLoad load =
            new ClientLoad(context.scene().slowed(SLOWDOWN), cluster.addresses(), 1, random);
        BackgroundMaintenance maintenance = new BackgroundMaintenance(context, SLOWDOWN)) {
      // The clients of a single node have nowhere to fail over to.
      for (int i = 1; i <= ROAMING && cluster.numbers().size() > 1; i++) {
        load.roam("roaming" + i, cluster.addresses(), random);
      }
      upgrade(/* checksFeatures= */ true);
      backup.takeNow();
      rollBack();
      upgrade(/* checksFeatures= */ false);
      if (raisesLevel) {
        finalization.finalizeUpgrade();
        for (int node : cluster.numbers()) {
          restarter.restart(node, finalization::expectDirectoryRefused);
          largeMailbox.check(node);
        }
      }
      load.end();
      maintenance.end(out);
      out.accept(
          String.format(
              Locale.ROOT,
              "%d acknowledged; the longest that a client had to try again: %s",
              context.recorder().acknowledged(),
              load.describeLongestRetry()));
    }
  }

  private void upgrade(boolean checksFeatures) throws IOException, InterruptedException {
    out.accept("upgrading");
    int last = cluster.numbers().size();
    for (int node = 1; node < last; node++) {
      restarter.restart(node, UpgradeScenario::installThisRelease);
      if (raisesLevel) {
        finalization.expectFinalizeRefused(node, "node" + last + " runs the previous release");
      }
      largeMailbox.check(checksFeatures ? node : last);
      if (checksFeatures) {
        checkReleasedFeatures(node, node + 1);
      }
    }
    Instant lastUpgrade = Instant.now();
    restarter.restart(last, UpgradeScenario::installThisRelease);
    if (raisesLevel) {
      finalization.expectPendingForAWeekFrom(lastUpgrade);
    }
    largeMailbox.check(last);
  }

  private static void installThisRelease(ServerProcess node) throws IOException {
    node.install(ServerProcess.repository());
  }

  private void rollBack() throws IOException, InterruptedException {
    out.accept("rolling back");
    for (int node : cluster.numbers()) {
      // A bad release may crash, so the previous one must also open what a killed node leaves.
      restarter.restart(
          node,
          node == cluster.numbers().size() ? "KILL" : "TERM",
          stopped -> {
            if (raisesLevel && node == 1 && cluster.numbers().size() >= 3) {
              finalization.expectFinalizeRefused(2, "node1 is not up");
            }
            stopped.install(previousRelease);
          });
      largeMailbox.check(node);
    }
  }

  private void checkReleasedFeatures(int upgraded, int old) throws InterruptedException {
    try {
      undelete.deleteAndUndelete(upgraded, old);
      undelete.deleteAndUndelete(old, upgraded);
      undelete.backUp(upgraded);
      out.accept("  undelete and backup work between node" + upgraded + " and the old node" + old);
    } catch (IOException e) {
      context
          .recorder()
          .complain(
              "the operator", "node" + upgraded, "in the middle of the upgrade: " + e.getMessage());
    }
  }
}
