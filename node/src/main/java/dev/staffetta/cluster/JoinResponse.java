package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import java.util.Map;
import java.util.Optional;

/** A node's response to a join request. */
sealed interface JoinResponse extends JoinMessage {
  /**
   * Join, here.
   *
   * @param cluster its id
   * @param join whom to join: the node that answers
   * @param members of the cluster, by name, with the one that answers
   * @param leader of partition 0, if it is known
   */
  record Accepted(
      String cluster,
      int partitions,
      NodeAddress join,
      Map<String, NodeAddress> members,
      Optional<String> leader)
      implements JoinResponse {
    public Accepted {
      members = Map.copyOf(members);
    }
  }

  /**
   * The node that answers is in no cluster itself, or cannot let this one in at the moment.
   *
   * @param cluster whose data the node that answers has; empty: none
   */
  record RetryLater(String node, Optional<String> cluster) implements JoinResponse {}

  /**
   * No.
   *
   * @param why one line for the operator of the node that asks
   * @param mayPass whether the reason may go by itself in some seconds
   */
  record Refused(String why, boolean mayPass) implements JoinResponse {}

  /**
   * Nothing, though somebody holds the line there. Never sent: it is what the asking node notes.
   *
   * @param why as far as can be seen from outside
   */
  record Unresponsive(String why) implements JoinResponse {}

  /**
   * Nothing, and nobody is there. Never sent either.
   *
   * @param why as its machine says
   */
  record Unreachable(String why) implements JoinResponse {}
}
