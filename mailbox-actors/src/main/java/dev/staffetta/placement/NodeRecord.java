package dev.staffetta.placement;

import dev.staffetta.store.api.StorePeer;
import java.util.Optional;

/**
 * The cluster's record of a node.
 *
 * @param isForced its removal goes on even where that leaves fewer replicas than there should be
 * @param peer where its replicas are reached; of the same name
 * @param directory names the directory with its data: who comes with another one has none of what
 *     this one had, and is another node of the same name. Empty: an earlier version made it
 * @param reportedProfile empty: the default
 */
public record NodeRecord(
    String node,
    DesiredNodeState state,
    boolean isForced,
    StorePeer peer,
    String directory,
    Optional<NodeProfile> reportedProfile) {

  /** One with the default profile. */
  public NodeRecord(
      String node, DesiredNodeState state, boolean isForced, StorePeer peer, String directory) {
    this(node, state, isForced, peer, directory, Optional.empty());
  }

  /** One whose directory an earlier version made. */
  public NodeRecord(String node, DesiredNodeState state, boolean isForced, StorePeer peer) {
    this(node, state, isForced, peer, "");
  }

  public NodeProfile profile() {
    return reportedProfile.orElse(NodeProfile.DEFAULT);
  }

  /** Whether a report is of this node, and not of one that has taken its name. */
  boolean isOf(NodeStatusReport report) {
    return directory.equals(report.directory());
  }
}
