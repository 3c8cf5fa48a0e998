package dev.staffetta.admin.cluster;

import java.util.Optional;

/**
 * An invitation for a machine to join this cluster as a node.
 *
 * @param node the name that it will have, if no other one that was invited joins before
 * @param invitation for {@code staffetta setup --join}; whoever has it can read all mail
 * @param minutes that it is good for
 * @param others invitations of before that nobody has used yet, and whose machines may get the name
 */
public record NodeInvitation(
    String node, String invitation, long minutes, Optional<Integer> others) {
  /** The only one. */
  public NodeInvitation(String node, String invitation, long minutes) {
    this(node, invitation, minutes, Optional.empty());
  }

  /** Without the invitation. */
  @Override
  public String toString() {
    return "InvitedNode[" + node + "]";
  }
}
