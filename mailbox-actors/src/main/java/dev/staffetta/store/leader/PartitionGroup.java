package dev.staffetta.store.leader;

import dev.staffetta.store.api.FollowerTerm;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;

/**
 * A partition's Raft group as this node's replica sees it; empty if there is no local replica. Its
 * {@code toString} is the partition's display name.
 */
public interface PartitionGroup {
  int number();

  /** The Raft group's id, which is the same on every node. */
  RaftGroupId id();

  /** The group's leader, if known. */
  Optional<RaftPeer> leader();

  /** This node's current term, if it is a voting follower. */
  Optional<FollowerTerm> followerTerm();

  /** Whether this node's replica runs as one of the {@link #peers}, and so learns of elections. */
  boolean isVoting();

  /** The nodes that have replicas. */
  List<RaftPeer> peers();
}
