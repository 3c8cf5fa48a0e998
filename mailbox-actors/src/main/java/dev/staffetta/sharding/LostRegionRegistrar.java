package dev.staffetta.sharding;

import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the running shard regions that their coordinator has dropped. Just after a node has
 * rejoined at its old address, the coordinator can take its new regions for terminated. Pekko's
 * regions do not notice, so the partitions that the node leads would never get their entities.
 *
 * <p>Used by the coordinator actor of one entity type.
 */
final class LostRegionRegistrar {
  private static final Logger log = LoggerFactory.getLogger(LostRegionRegistrar.class);

  /** A region has one interval to register itself. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final ActorSystem system;
  private final String regionPath;
  private Set<Address> missingBefore = Set.of();
  private long checkedAtNanos = System.nanoTime();

  LostRegionRegistrar(ActorSystem system, String entityType) {
    this.system = system;
    this.regionPath = "/system/sharding/" + entityType;
  }

  /** Sends nothing while every member that is up has a registered region. */
  void check(Set<Address> registered) {
    if (System.nanoTime() - checkedAtNanos < INTERVAL.toNanos()) {
      return;
    }
    checkedAtNanos = System.nanoTime();
    Set<Address> missing =
        StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
            .filter(member -> member.status().equals(MemberStatus.up()))
            .map(Member::address)
            .filter(address -> !registered.contains(address))
            .collect(Collectors.toSet());
    missing.stream()
        .filter(missingBefore::contains)
        .forEach(
            node ->
                system
                    .actorSelection(node + regionPath)
                    .resolveOne(INTERVAL)
                    .thenAccept(this::register));
    missingBefore = missing;
  }

  private void register(ActorRef region) {
    log.info("Registering {}, which its shard coordinator does not know", region.path());
    system
        .actorSelection(regionPath + "Coordinator/singleton/coordinator")
        .tell(coordinatorMessage("Register", region), region);
  }

  /** Creates one of Pekko's internal messages, which Java code cannot name. */
  static Object coordinatorMessage(String name, ActorRef region) {
    try {
      return Class.forName("org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$" + name)
          .getConstructor(ActorRef.class)
          .newInstance(region);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Pekko has no coordinator message " + name, e);
    }
  }
}
