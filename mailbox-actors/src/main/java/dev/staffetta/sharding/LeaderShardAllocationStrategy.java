package dev.staffetta.sharding;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;

/**
 * Allocates each shard to the node that leads its partition, and moves it when leadership moves.
 * While a partition's leader is unknown or has no shard region yet, the shard is allocated where it
 * was requested, so callers are told immediately to retry.
 *
 * <p>Runs in the shard coordinators, on the oldest node.
 */
final class LeaderShardAllocationStrategy extends AbstractShardAllocationStrategy {
  private final PartitionLeaderRegistry leaderRegistry;
  private final Cluster cluster;
  private final LostRegionRegistrar lostRegions;

  LeaderShardAllocationStrategy(ActorSystem system, String entityType) {
    this.lostRegions = new LostRegionRegistrar(system, entityType);
    this.leaderRegistry = PartitionLeaderRegistry.of(system);
    this.cluster = Cluster.get(system);
  }

  @Override
  public Future<ActorRef> allocateShard(
      ActorRef requester, String shardId, Map<ActorRef, IndexedSeq<String>> current) {
    return Future.successful(
        regionOf(leaderRegistry.likelyLeader(Integer.parseInt(shardId)), current)
            .orElse(requester));
  }

  /**
   * Moves a shard only from a node that has been heard from since it lost the leadership. A dead
   * node would not release the shard, which would be stuck until the handoff timeout; its shards
   * are reallocated sooner when it is marked down.
   */
  @Override
  public Future<Set<String>> rebalance(
      Map<ActorRef, IndexedSeq<String>> current, Set<String> inProgress) {
    lostRegions.check(current.keySet().stream().map(this::addressOf).collect(Collectors.toSet()));
    Set<String> misplaced = new HashSet<>();
    for (Map.Entry<ActorRef, IndexedSeq<String>> region : current.entrySet()) {
      String node = node(region.getKey());
      var shards = region.getValue().iterator();
      while (shards.hasNext()) {
        String shard = shards.next();
        if (!inProgress.contains(shard)
            && leaderRegistry.hasContactSinceLeaderChange(node, Integer.parseInt(shard))
            && leaderRegion(shard, current)
                .filter(target -> !target.equals(region.getKey()))
                .isPresent()) {
          misplaced.add(shard);
        }
      }
    }
    return Future.successful(misplaced);
  }

  private Optional<ActorRef> leaderRegion(
      String shardId, Map<ActorRef, IndexedSeq<String>> current) {
    return regionOf(leaderRegistry.leader(Integer.parseInt(shardId)), current);
  }

  private Optional<ActorRef> regionOf(
      Optional<String> leader, Map<ActorRef, IndexedSeq<String>> current) {
    return leader
        .flatMap(node -> NodeNames.member(cluster.state(), node))
        .map(Member::address)
        .flatMap(
            address ->
                current.keySet().stream().filter(r -> addressOf(r).equals(address)).findFirst());
  }

  /** The name of a region's node; the empty string if it is no longer a member. */
  private String node(ActorRef region) {
    Address address = addressOf(region);
    for (Member member : cluster.state().getMembers()) {
      if (member.address().equals(address)) {
        return NodeNames.of(member);
      }
    }
    return "";
  }

  /**
   * The address of a region. The one on the coordinator's own node is local, so its path has no
   * host.
   */
  private Address addressOf(ActorRef region) {
    Address address = region.path().address();
    return address.hasLocalScope() ? cluster.selfMember().address() : address;
  }
}
