package dev.staffetta.store.leader;

import dev.staffetta.store.StorePeer;
import dev.staffetta.store.link.LeaderRequests;
import dev.staffetta.store.link.LinkServer;
import dev.staffetta.store.link.PeerLinks;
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
public final class LeaderRoutes implements AutoCloseable {
  private final RaftServer server;
  private final PeerLinks links;
  private final Supplier<List<RaftPeer>> neighbours;
  private volatile List<RaftPeer> nodes = List.of();

  /**
   * @param neighbours those that this node has replicas with
   */
  public LeaderRoutes(RaftServer server, PeerLinks links, Supplier<List<RaftPeer>> neighbours) {
    this.server = server;
    this.links = links;
    this.neighbours = neighbours;
  }

  /** Whether a node's Raft server has said anything to this one's within this time. */
  public boolean hasHeardOf(String node, Duration within) {
    return links.hasHeardOf(node, within);
  }

  /** The nodes to ask for a partition of which nothing is known here. */
  public List<RaftPeer> nodes() {
    return Stream.concat(nodes.stream(), neighbours.get().stream()).distinct().toList();
  }

  /** Also tells the Raft server, for which it counts more than what a group remembers. */
  public void know(List<StorePeer> all) {
    nodes = all.stream().filter(peer -> peer.port() > 0).map(StorePeer::toRaft).toList();
    ((LinkServer) server.getServerRpc()).know(nodes);
  }

  /**
   * To this node's own server there is no socket between, but it too may never answer: Ratis holds
   * a read that comes while a leader takes over until something new is applied, or for 10 s.
   */
  CompletableFuture<RaftClientReply> send(RaftPeer peer, RaftClientRequest request, Duration most)
      throws IOException {
    return peer.getId().equals(server.getId())
        ? LeaderRequests.submit(server, request)
            .copy()
            .orTimeout(most.toMillis(), TimeUnit.MILLISECONDS)
        : links.send(peer.getAddress(), request, most);
  }

  /** The others are to find that this node ends, not that a network breaks connections. */
  @Override
  public void close() {
    if (server.getServerRpc() instanceof LinkServer others) {
      others.stopListening();
    }
    links.close();
  }

  /** Waits until the ports of a closed one are free. */
  public void awaitClosed() {
    links.awaitClosed();
  }
}
