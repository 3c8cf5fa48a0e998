package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import java.util.Optional;

/**
 * A node that asks to join a cluster.
 *
 * @param protocol version of what it says to other nodes
 * @param oldestProtocol that it still understands
 * @param version of the software, for people
 * @param cluster whose data it has; empty: none yet
 * @param node its name
 * @param partitions that its data was created with; without data, what its settings say, or {@link
 *     #ANY_PARTITIONS}
 * @param address of its actors
 */
public record JoinCandidate(
    int protocol,
    int oldestProtocol,
    String version,
    Optional<String> cluster,
    String node,
    int partitions,
    NodeAddress address) {
  /**
   * Rises with each release that says, or writes into the store, what the one before cannot take.
   */
  public static final int PROTOCOL = 5;

  /** In place of a number of partitions: the node takes the cluster's. */
  static final int ANY_PARTITIONS = 0;

  /** The first that can hold a store whose partitions have split. */
  static final int SPLITTING_PROTOCOL = 5;

  /** The first that renews UIDVALIDITYs and JMAP states after a recovery. */
  static final int RENEWING_PROTOCOL = 5;

  /**
   * That of the release before, so that a cluster is upgraded node by node; the same as {@link
   * #PROTOCOL} as long as there is none that this one talks with.
   */
  public static final int OLDEST_PROTOCOL = 4;

  /** Whether the two understand each other. */
  boolean isCompatibleWith(JoinCandidate other) {
    return protocol >= other.oldestProtocol && other.protocol >= oldestProtocol;
  }

  /** The same node once it has data. */
  JoinCandidate withData(String newCluster) {
    return with(Optional.of(newCluster));
  }

  /** The same node, as it must tell others that it cannot be joined yet. */
  JoinCandidate withoutData() {
    return with(Optional.empty());
  }

  JoinCandidate withPartitions(int count) {
    return new JoinCandidate(protocol, oldestProtocol, version, cluster, node, count, address);
  }

  private JoinCandidate with(Optional<String> newCluster) {
    return new JoinCandidate(
        protocol, oldestProtocol, version, newCluster, node, partitions, address);
  }
}
