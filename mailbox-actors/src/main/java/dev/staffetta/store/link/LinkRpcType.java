package dev.staffetta.store.link;

import java.net.InetSocketAddress;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Plugs the links into Ratis, which instantiates this class by name and learns from it how our
 * servers communicate. Ratis' own clients are not served; {@link PeerLinkPool#send} is our client.
 */
public final class LinkRpcType implements RpcType {
  private static final String LINKS_PARAMETER = "staffetta.links";
  private static final String BIND_ADDRESS_PARAMETER = "staffetta.listens-at";

  /** Called by Ratis through reflection. */
  public LinkRpcType() {}

  /**
   * Configures a Raft server to use our links; it must be built with these properties and the
   * returned parameters.
   *
   * @param bindAddress the address to listen on
   */
  public static Parameters use(
      RaftProperties properties, PeerLinkPool links, InetSocketAddress bindAddress) {
    RaftConfigKeys.Rpc.setType(properties, new LinkRpcType());
    Parameters parameters = new Parameters();
    parameters.put(LINKS_PARAMETER, links, PeerLinkPool.class);
    parameters.put(BIND_ADDRESS_PARAMETER, bindAddress, InetSocketAddress.class);
    return parameters;
  }

  @Override
  public String name() {
    return LinkRpcType.class.getName();
  }

  @Override
  public ServerFactory newFactory(Parameters parameters) {
    return new Factory(
        parameters.getNonNull(LINKS_PARAMETER, PeerLinkPool.class),
        parameters.getNonNull(BIND_ADDRESS_PARAMETER, InetSocketAddress.class));
  }

  private record Factory(PeerLinkPool links, InetSocketAddress bindAddress)
      implements ServerFactory {
    @Override
    public RpcType getRpcType() {
      return new LinkRpcType();
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      return new LinkLogAppender(
          server, state, follower, (LinkRaftServerRpc) server.getRaftServer().getServerRpc());
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
      return new LinkRaftServerRpc(server, links, bindAddress);
    }
  }
}
