package dev.staffetta.sharding;

import org.apache.pekko.actor.typed.ActorSystem;

/** Tells nodes who leads, in the place of stores. */
public final class FakeLeaderUpdates {
  private FakeLeaderUpdates() {}

  /** A node hears that one leads a partition in a term. */
  public static void tell(ActorSystem<?> who, int partition, long term, String leader) {
    PartitionLeaderRegistry.of(who).learn(new PartitionLeadership(partition, term, leader));
  }
}
