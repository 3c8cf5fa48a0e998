package dev.staffetta.store.leader;

import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.link.LeaderRequestDispatcher;
import dev.staffetta.store.link.LinkRaftServerRpc;
import dev.staffetta.store.link.PeerLinkPool;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/** Sends the requests of all partitions from this node to any other node or to itself. */
public final class RaftRequestRouter implements AutoCloseable {
  private static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(3);

  private final RaftServer server;
  private final PeerLinkPool links;
  private final Supplier<List<RaftPeer>> neighbours;
  private volatile List<RaftPeer> nodes = List.of();

  /**
   * @param neighbours those that this node has replicas with
   */
  public RaftRequestRouter(
      RaftServer server, PeerLinkPool links, Supplier<List<RaftPeer>> neighbours) {
    this.server = server;
    this.links = links;
    this.neighbours = neighbours;
  }

  /** Whether a node's Raft server has said anything to this one's within this time. */
  public boolean hasHeardFrom(String node, Duration within) {
    return links.hasHeardFrom(node, within);
  }

  /**
   * Whether attempts to connect to a node have failed for some seconds. Not while it is heard from:
   * it may then be too busy to accept connections, or have a new address.
   */
  public boolean isUnreachable(String node) {
    return !hasHeardFrom(node, UNREACHABLE_AFTER)
        && nodes.stream()
            .filter(peer -> peer.getId().toString().equals(node))
            .findFirst()
            .filter(peer -> links.isUnreachable(peer.getAddress(), UNREACHABLE_AFTER))
            .isPresent();
  }

  /** The nodes to ask for a partition of which nothing is known here. */
  public List<RaftPeer> nodes() {
    return Stream.concat(nodes.stream(), neighbours.get().stream()).distinct().toList();
  }

  /** Also tells the Raft server, for which it counts more than what a group remembers. */
  public void updateNodeAddresses(List<StorePeer> all) {
    nodes = all.stream().filter(peer -> peer.port() > 0).map(StorePeer::toRaft).toList();
    ((LinkRaftServerRpc) server.getServerRpc()).updateNodeAddresses(nodes);
  }

  /**
   * To this node's own server there is no socket between, but it too may never answer: Ratis holds
   * a read that comes while a leader takes over until something new is applied, or for 10 s.
   */
  CompletableFuture<RaftClientReply> send(RaftPeer peer, RaftClientRequest request, Duration most)
      throws IOException {
    return peer.getId().equals(server.getId())
        ? LeaderRequestDispatcher.submit(server, request)
            .copy()
            .orTimeout(most.toMillis(), TimeUnit.MILLISECONDS)
        : links.send(peer.getAddress(), request, most);
  }

  /** The others are to find that this node ends, not that a network breaks connections. */
  @Override
  public void close() {
    if (server.getServerRpc() instanceof LinkRaftServerRpc others) {
      others.stopListening();
    }
    links.close();
  }

  /** Waits until the ports of a closed one are free. */
  public void awaitClosed() {
    links.awaitClosed();
  }
}
