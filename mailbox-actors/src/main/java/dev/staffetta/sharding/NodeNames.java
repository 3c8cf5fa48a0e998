package dev.staffetta.sharding;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * Maps between node names and Pekko cluster members: a member carries its node's name as the role
 * {@code node-NAME}.
 */
public final class NodeNames {
  private static final String ROLE_PREFIX = "node-";

  private static final Comparator<Member> NEWEST_LAST =
      Comparator.comparingInt((Member m) -> isLeaving(m) ? 0 : 1)
          .thenComparing((a, b) -> a.isOlderThan(b) ? -1 : b.isOlderThan(a) ? 1 : 0);

  private NodeNames() {}

  /** The role that carries a node's name. */
  public static String role(String node) {
    return ROLE_PREFIX + node;
  }

  /** A member's node name; its address if it has no such role. */
  public static String of(Member member) {
    return member.getRoles().stream()
        .filter(role -> role.startsWith(ROLE_PREFIX))
        .map(role -> role.substring(ROLE_PREFIX.length()))
        .findFirst()
        .orElseGet(() -> member.address().toString());
  }

  /** The current member for a node name. Of an old and a new incarnation, it is the new one. */
  public static Optional<Member> member(CurrentClusterState state, String node) {
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(member -> of(member).equals(node))
        .filter(member -> !member.status().equals(MemberStatus.removed()))
        .max(NEWEST_LAST);
  }

  /** The {@link #member} of every node name. */
  public static Map<String, Member> members(CurrentClusterState state) {
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(member -> !member.status().equals(MemberStatus.removed()))
        .collect(
            Collectors.toMap(NodeNames::of, member -> member, BinaryOperator.maxBy(NEWEST_LAST)));
  }

  private static boolean isLeaving(Member member) {
    return member.status().equals(MemberStatus.down())
        || member.status().equals(MemberStatus.exiting());
  }
}
