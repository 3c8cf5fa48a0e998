package dev.staffetta.upgrade;

import dev.staffetta.async.Stages;
import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.model.Refusal;
import dev.staffetta.placement.ClusterNodeService;
import dev.staffetta.sharding.FeatureLevelLatch;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.RequirementNotMetException;
import dev.staffetta.upgrade.proto.UpgradeProto.UpgradeState;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;

/** One node's interface for showing, holding and finalizing the cluster's upgrade. Thread-safe. */
public final class UpgradeService implements AutoCloseable {
  private static final Duration FINALIZE_TIMEOUT = Duration.ofSeconds(15);

  /** The votes of all nodes may compete with an operator's change. */
  private static final int MAX_ATTEMPTS = 50;

  private final FeatureLevelLatch latch;
  private final UpgradeStore upgrades;
  private final NodeReleaseReader releases;
  private final UpgradeFinalizer finalizer;

  public UpgradeService(
      ActorSystem<?> system,
      Store store,
      FeatureLevelLatch latch,
      ClusterNodeService nodes,
      ReleaseMarker marker) {
    this.latch = latch;
    this.upgrades = new UpgradeStore(store);
    this.releases = new NodeReleaseReader(ClusterMembership.of(system), nodes);
    this.finalizer = new UpgradeFinalizer(system, store, latch, releases, marker);
  }

  /**
   * Makes this node take part in the finalization. Blocks.
   *
   * @return completes when the node has caught up with the cluster's state of the upgrade
   */
  public CompletableFuture<Void> start(MeterRegistry meters) {
    new UpgradeMeters(latch, finalizer).bindTo(meters);
    return finalizer.start();
  }

  /** Needs partition 0, unless the upgrade is finalized. */
  public CompletionStage<UpgradeStatus> status() {
    if (finalizer.isFinalized()) {
      return CompletableFuture.completedStage(UpgradeStatus.finalized());
    }
    return upgrades
        .read()
        .thenCombine(
            releases.read(),
            (read, nodes) ->
                read.isFinalized()
                    ? UpgradeStatus.finalized()
                    : UpgradeStatus.of(latch.level(), read.state(), nodes));
  }

  /**
   * Finalizes the upgrade, also if it is held. Refused while a node is old or down. Safe to repeat.
   *
   * @return the status once it is finalized, or after some seconds if a node has failed meanwhile
   */
  public CompletionStage<UpgradeStatus> finalizeUpgrade() {
    if (finalizer.isFinalized()) {
      return status();
    }
    return releases
        .probe()
        .thenCompose(nodes -> update(state -> beginFinalizing(state, nodes), 1))
        .thenCompose(
            done ->
                finalizer
                    .whenFinalized()
                    .completeOnTimeout(null, FINALIZE_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .thenCompose(done -> status());
  }

  /** Turns automatic finalization off. Refused once finalization has begun. */
  public CompletionStage<UpgradeStatus> hold() {
    return update(
            state -> state.getIsFinalizing() ? state : state.toBuilder().setIsHeld(true).build(), 1)
        .thenCompose(done -> status())
        .thenApply(UpgradeService::requirePending);
  }

  /** Ends a hold. The waiting period starts again, so that this never finalizes at once. */
  public CompletionStage<UpgradeStatus> resume() {
    return update(
            state ->
                state.getIsHeld() && !state.getIsFinalizing()
                    ? UpgradeState.getDefaultInstance()
                    : state,
            1)
        .thenCompose(done -> status());
  }

  @Override
  public void close() {
    finalizer.stop();
  }

  private static UpgradeState beginFinalizing(UpgradeState state, NodeReleases nodes) {
    if (!nodes.areAllUpgraded()) {
      throw new Refusal(
          Refusal.Code.CANNOT, "cannot finalize the upgrade: " + nodes.describeObstacles());
    }
    return state.toBuilder().setIsFinalizing(true).build();
  }

  private static UpgradeStatus requirePending(UpgradeStatus status) {
    if (!status.state().equals(UpgradeStatus.PENDING)) {
      throw new Refusal(
          Refusal.Code.CANNOT,
          "the upgrade to this release is already "
              + status.state()
              + "; hold the next one once its first node is upgraded");
    }
    return status;
  }

  /** Does nothing once the upgrade is finalized. */
  private CompletionStage<Void> update(UnaryOperator<UpgradeState> change, int attempt) {
    return upgrades
        .read()
        .thenCompose(
            read ->
                read.isFinalized()
                    ? Stages.done()
                    : upgrades.write(read, change.apply(read.state())))
        .exceptionallyCompose(
            failure ->
                Stages.cause(failure) instanceof RequirementNotMetException
                        && attempt < MAX_ATTEMPTS
                    ? update(change, attempt + 1)
                    : CompletableFuture.failedStage(failure));
  }
}
