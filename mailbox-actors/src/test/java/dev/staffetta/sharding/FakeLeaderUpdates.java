package dev.staffetta.sharding;

import org.apache.pekko.actor.typed.ActorSystem;

/** Announces partition leaders to nodes, as their stores would. */
public final class FakeLeaderUpdates {
  private FakeLeaderUpdates() {}

  /** Tells a node the leader of a partition in a term. */
  public static void tell(ActorSystem<?> who, int partition, long term, String leader) {
    PartitionLeaderRegistry.of(who).learn(new PartitionLeadership(partition, term, leader));
  }
}
