package dev.staffetta.store.leader;

import java.util.List;
import java.util.Optional;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;

/**
 * A partition's Raft group as this node's replica sees it; empty if there is no local replica. Its
 * {@code toString} is the partition's display name.
 */
public interface PartitionGroup {
  /** The same on every node. */
  RaftGroupId id();

  /** Who leads it. */
  Optional<RaftPeer> leader();

  /** Who has replicas. */
  List<RaftPeer> peers();
}
