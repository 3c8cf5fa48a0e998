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
 * @param partitions that its settings say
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

  private JoinCandidate with(Optional<String> newCluster) {
    return new JoinCandidate(
        protocol, oldestProtocol, version, newCluster, node, partitions, address);
  }
}
