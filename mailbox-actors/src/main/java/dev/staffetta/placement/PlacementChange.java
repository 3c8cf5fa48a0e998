package dev.staffetta.placement;

import dev.staffetta.journal.SpaceFreeingEvent;
import dev.staffetta.store.api.StorePeer;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * A persisted event about the cluster's nodes. It is at most a few dozen bytes, so it is written
 * even on a full disk.
 */
public sealed interface PlacementChange extends SpaceFreeingEvent {
  /** The nodes after this. */
  NodeRegistry applyTo(NodeRegistry nodes);

  @Override
  default boolean freesSpace() {
    return true;
  }

  /**
   * All nodes that were ever there, by name.
   *
   * @param wantedPartitions up to which partitions split; 0: no split was ever asked for
   */
  record NodeRegistry(TreePMap<String, NodeRecord> byName, int wantedPartitions) {
    static final NodeRegistry NONE = new NodeRegistry(TreePMap.empty(), 0);

    NodeRegistry with(NodeRecord node) {
      return new NodeRegistry(byName.plus(node.node(), node), wantedPartitions);
    }
  }

  /**
   * A node is there, or has another address or profile than before. With another directory it is a
   * new one: what was wanted of the one before is over.
   */
  record NodeJoined(StorePeer peer, String directory, Optional<NodeProfile> profile)
      implements PlacementChange {
    public NodeJoined(StorePeer peer, String directory) {
      this(peer, directory, Optional.empty());
    }

    @Override
    public NodeRegistry applyTo(NodeRegistry nodes) {
      NodeRecord before = nodes.byName().get(peer.node());
      return nodes.with(
          before == null || !before.directory().equals(directory)
              ? new NodeRecord(
                  peer.node(), DesiredNodeState.JOINED, false, peer, directory, profile)
              : new NodeRecord(
                  peer.node(), before.state(), before.isForced(), peer, directory, profile));
    }
  }

  /** An administrator wants something else of a node, or what he wanted is done. */
  record NodeStateChanged(String node, DesiredNodeState state, boolean isForced)
      implements PlacementChange {
    @Override
    public NodeRegistry applyTo(NodeRegistry nodes) {
      NodeRecord before = nodes.byName().get(node);
      return nodes.with(
          new NodeRecord(
              node, state, isForced, before.peer(), before.directory(), before.reportedProfile()));
    }
  }

  /** Partitions are to split until there are so many. */
  record PartitionsWanted(int count) implements PlacementChange {
    @Override
    public NodeRegistry applyTo(NodeRegistry nodes) {
      return new NodeRegistry(nodes.byName(), count);
    }
  }
}
