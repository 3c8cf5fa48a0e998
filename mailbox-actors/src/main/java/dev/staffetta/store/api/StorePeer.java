package dev.staffetta.store.api;

import org.apache.ratis.protocol.RaftPeer;

/**
 * A node that has replicas.
 *
 * @param node the node's name
 * @param host the host of its Raft server
 * @param port the port of its Raft server, or 0 for a single node that need not be reachable
 */
public record StorePeer(String node, String host, int port) {
  /** The address as {@code host:port}, in the form that Ratis expects. */
  public String address() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }

  public RaftPeer toRaft() {
    return RaftPeer.newBuilder().setId(node).setAddress(address()).build();
  }

  public static StorePeer of(RaftPeer peer) {
    String address = peer.getAddress();
    int colon = address.lastIndexOf(':');
    String host = address.substring(0, colon);
    return new StorePeer(
        peer.getId().toString(),
        host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
        Integer.parseInt(address.substring(colon + 1)));
  }
}
