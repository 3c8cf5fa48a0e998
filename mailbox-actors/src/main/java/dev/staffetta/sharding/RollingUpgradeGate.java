package dev.staffetta.sharding;

import dev.staffetta.model.Refusal;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.util.Version;

/**
 * Tells whether every node of the cluster runs this release. Until then, nothing that the previous
 * release could not read is written, or sent to an entity that may run on it. Thread-safe.
 */
public final class RollingUpgradeGate {
  /** Kinds of entities that the release before does not have: until it is gone nobody runs them. */
  private static final Set<String> NEW_ENTITIES = Set.of();

  private final Cluster cluster;
  private final Set<String> newEntities;

  public RollingUpgradeGate(ActorSystem<?> system) {
    this(system, NEW_ENTITIES);
  }

  RollingUpgradeGate(ActorSystem<?> system, Set<String> newEntities) {
    cluster = Cluster.get(system);
    this.newEntities = newEntities;
  }

  /** Whether all nodes that are members now have as high a {@code pekko.cluster.app-version}. */
  public boolean isDone() {
    return isDone(cluster.selfMember().appVersion(), cluster.state().getMembers());
  }

  /**
   * As {@link #isDone}, for background work: a node that is not up yet may not know the other
   * members.
   */
  public boolean isDoneAndUp() {
    return cluster.selfMember().status().equals(MemberStatus.up()) && isDone();
  }

  /** Whether these nodes are all members; the release of one that is down is not known. */
  public boolean areMembers(Collection<String> nodes) {
    return nodes.stream().allMatch(node -> NodeNames.member(cluster.state(), node).isPresent());
  }

  /** Whether there can be entities of this kind now. */
  boolean hasEntities(String type) {
    return !newEntities.contains(type) || isDone();
  }

  static boolean isDone(Version own, Iterable<Member> members) {
    return StreamSupport.stream(members.spliterator(), false)
        .allMatch(member -> member.appVersion().compareTo(own) >= 0);
  }

  /** Does what has to wait for the upgrade; refused as long as it is not done. */
  public <T> CompletionStage<T> orRefuse(Supplier<CompletionStage<T>> work) {
    return isDone() ? work.get() : refused();
  }

  static <T> CompletionStage<T> refused() {
    return CompletableFuture.failedStage(
        new Refusal(
            Refusal.Code.UNAVAILABLE,
            "this has to wait until all nodes of the cluster are upgraded"));
  }
}
