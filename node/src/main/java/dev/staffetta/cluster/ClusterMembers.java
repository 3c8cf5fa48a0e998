package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import dev.staffetta.sharding.NodeNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/** Maps the members of the actor cluster to node names and addresses. */
final class ClusterMembers {
  /** The statuses of members that are in the cluster and not yet exiting or down. */
  private static final Set<MemberStatus> PRESENT_STATUSES =
      Set.of(
          MemberStatus.joining(),
          MemberStatus.weaklyUp(),
          MemberStatus.up(),
          MemberStatus.leaving());

  private ClusterMembers() {}

  /** Converts a Pekko address to a node address; empty if it has no host. */
  static Optional<NodeAddress> addressOf(Address address) {
    return address.getHost().isPresent() && address.getPort().isPresent()
        ? Optional.of(
            new NodeAddress(
                address.getHost().get().replaceAll("[\\[\\]]", ""), address.getPort().get()))
        : Optional.empty();
  }

  /** Converts a node address to a Pekko address. */
  static Address addressOf(String system, NodeAddress node) {
    return new Address("pekko", system, host(node.host()), node.port());
  }

  /** Puts an IPv6 address in brackets, as Pekko's URIs require (RFC 3986 3.2.2). */
  static String host(String host) {
    return host.contains(":") ? "[" + host + "]" : host;
  }

  /** The members that are present, as this node sees them. */
  static List<JoinPolicy.ExistingMember> present(ClusterEvent.CurrentClusterState state) {
    Set<Member> unreachable = state.getUnreachable();
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(member -> PRESENT_STATUSES.contains(member.status()))
        .filter(member -> addressOf(member.address()).isPresent())
        .map(
            member ->
                new JoinPolicy.ExistingMember(
                    NodeNames.of(member),
                    addressOf(member.address()).get(),
                    !unreachable.contains(member)))
        .toList();
  }

  /** The name of the member at an address, as Pekko writes it, unless it has left or is down. */
  static Optional<String> nameAt(ClusterEvent.CurrentClusterState state, String address) {
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .filter(member -> member.address().toString().equals(address))
        .filter(
            member ->
                !member.status().equals(MemberStatus.down())
                    && !member.status().equals(MemberStatus.exiting()))
        .map(NodeNames::of)
        .findFirst();
  }

  /** This node's own address, with the port that was actually bound. */
  static NodeAddress self(ActorSystem<?> system) {
    Address address = org.apache.pekko.cluster.typed.Cluster.get(system).selfMember().address();
    return addressOf(address)
        .orElseThrow(() -> new IllegalStateException("no host and port in " + address));
  }
}
