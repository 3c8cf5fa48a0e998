package dev.staffetta.upgrade;

import dev.staffetta.async.Stages;
import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.FeatureLevelLatch;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.RequirementNotMetException;
import dev.staffetta.upgrade.proto.UpgradeProto.UpgradeState;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Carries out the {@link FinalizationPolicy} on one node, one step at a time, until the upgrade is
 * finalized. Each step starts from what is stored, so a crash loses nothing. Thread-safe.
 */
final class UpgradeFinalizer {
  private static final Logger log = LoggerFactory.getLogger(UpgradeFinalizer.class);
  private static final Duration PENDING_INTERVAL = Duration.ofSeconds(2);

  /** Short, so that all nodes open the new features at nearly the same time. */
  private static final Duration FINALIZING_INTERVAL = Duration.ofMillis(200);

  /** A finalization that takes more steps is stuck, and each step asks every node. */
  private static final int MAX_QUICK_STEPS = 50;

  private final AtomicInteger finalizingSteps = new AtomicInteger();
  private final ActorSystem<?> system;
  private final Store store;
  private final UpgradeStore upgrades;
  private final FeatureLevelLatch latch;
  private final NodeReleaseReader releases;
  private final ReleaseMarker marker;
  private final Executor blocking;
  private final CompletableFuture<Void> firstStep = new CompletableFuture<>();
  private final CompletableFuture<Void> finalized = new CompletableFuture<>();

  /** Written by the steps only. */
  private volatile Optional<UpgradeStatus> lastStatus = Optional.empty();

  private volatile boolean isStopped;

  UpgradeFinalizer(
      ActorSystem<?> system,
      Store store,
      FeatureLevelLatch latch,
      NodeReleaseReader releases,
      ReleaseMarker marker) {
    this.system = system;
    this.store = store;
    this.upgrades = new UpgradeStore(store);
    this.latch = latch;
    this.releases = releases;
    this.marker = marker;
    this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
  }

  /** Blocks. Completes when the node has caught up with the cluster's state of the upgrade. */
  CompletableFuture<Void> start() {
    if (!isFinalized() && !marker.hasChangedRelease()) {
      marker.write();
    }
    run();
    return (isDirectoryFinalized() ? finalized : firstStep).copy();
  }

  void stop() {
    isStopped = true;
  }

  boolean isFinalized() {
    return latch.level() >= Feature.highestLevel();
  }

  CompletableFuture<Void> whenFinalized() {
    return finalized.copy();
  }

  /** As of the last step. */
  Optional<UpgradeStatus> lastStatus() {
    return isFinalized() ? Optional.of(UpgradeStatus.finalized()) : lastStatus;
  }

  private void run() {
    if (isFinalized()) {
      firstStep.complete(null);
      finalized.complete(null);
    } else if (!isStopped) {
      var unused =
          Stages.done()
              .thenCompose(start -> upgrades.read())
              .thenComposeAsync(this::step, blocking)
              .exceptionally(UpgradeFinalizer::delayAfter)
              .thenAccept(
                  delay ->
                      system.scheduler().scheduleOnce(delay, this::run, system.executionContext()));
    }
  }

  /** Returns the delay until the next step. */
  private CompletionStage<Duration> step(UpgradeStore.Snapshot read) {
    if (read.isFinalized()) {
      latch.confirm(Feature.highestLevel());
      log.info("The upgrade is finalized; the previous release cannot be installed any more");
      return CompletableFuture.completedStage(Duration.ZERO);
    }
    boolean mayFinalize =
        FinalizationPolicy.isImminent(read.state(), store.clock().latest().instant());
    return (mayFinalize ? releases.probe() : releases.read())
        .thenCompose(nodes -> vote(read, policy(nodes)));
  }

  private FinalizationPolicy policy(NodeReleases nodes) {
    return new FinalizationPolicy(
        store.peerAddress().node(),
        releases.ownUid(),
        isDirectoryFinalized(),
        marker.hasChangedRelease(),
        nodes,
        store.clock().earliest().instant(),
        store.clock().latest().instant());
  }

  private CompletionStage<Duration> vote(UpgradeStore.Snapshot read, FinalizationPolicy policy) {
    UpgradeState next = policy.next(read.state());
    return policy.isComplete(next)
        ? upgrades.raiseLevel(read).thenApply(done -> Duration.ZERO)
        : upgrades.write(read, next).thenApplyAsync(done -> afterVote(policy, next), blocking);
  }

  private Duration afterVote(FinalizationPolicy policy, UpgradeState state) {
    if (policy.hasChangedRelease()) {
      marker.write();
    }
    publish(UpgradeStatus.of(latch.level(), state, policy.nodes()));
    if (isStopped || !policy.mayFinalizeDirectory(state)) {
      return PENDING_INTERVAL;
    }
    try {
      store.finalizeDirectory(Feature.highestLevel());
      return finalizingSteps.incrementAndGet() <= MAX_QUICK_STEPS
          ? FINALIZING_INTERVAL
          : PENDING_INTERVAL;
    } catch (IOException e) {
      log.warn("Cannot finalize the store's directory; will retry: {}", e.toString());
      return PENDING_INTERVAL;
    }
  }

  private void publish(UpgradeStatus status) {
    if (lastStatus.filter(last -> last.state().equals(status.state())).isEmpty()) {
      log.info(
          "The upgrade to feature level {} is {}; see 'staffetta upgrade status'",
          status.releaseLevel(),
          status.state());
    }
    lastStatus = Optional.of(status);
    firstStep.complete(null);
  }

  private boolean isDirectoryFinalized() {
    return store.finalizedLevel() >= Feature.highestLevel();
  }

  private static Duration delayAfter(Throwable failure) {
    Throwable cause = Stages.cause(failure);
    if (cause instanceof RequirementNotMetException) {
      return FINALIZING_INTERVAL;
    }
    log.atLevel(cause instanceof Refusal ? Level.DEBUG : Level.WARN)
        .log("Cannot check the state of the upgrade; will retry: {}", cause.toString());
    return PENDING_INTERVAL;
  }
}
