package dev.staffetta.store.link;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.GroupInfoReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.WriteBufferWaterMark;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;

/**
 * A node's connections to all other nodes, shared by all partitions: one for Raft itself and one
 * for client requests, so that a megabyte of mail does not delay a vote.
 */
public final class PeerLinkPool implements AutoCloseable {
  private static final int THREADS = 2;
  private static final int CONNECT_MILLIS = 1_000;
  private static final long SWEEP_MILLIS = 100;
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

  private final EventLoopGroup loops =
      new NioEventLoopGroup(THREADS, new DefaultThreadFactory("store-link", true));
  private final Optional<LinkTls> tls;
  private final PeerAddressResolver names;
  private final Map<String, PeerLink> ofRaft = new ConcurrentHashMap<>();
  private final Map<String, PeerLink> ofClients = new ConcurrentHashMap<>();

  /** When a node's Raft server last said anything, by {@link System#nanoTime}. */
  private final Map<RaftPeerId, Long> heard = new ConcurrentHashMap<>();

  private final Bootstrap bootstrap =
      new Bootstrap()
          .group(loops)
          .channel(NioSocketChannel.class)
          .option(ChannelOption.TCP_NODELAY, true)
          .option(ChannelOption.SO_KEEPALIVE, true)
          .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
          .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WriteBufferWaterMark.DEFAULT);

  /** Those of a node, plain or with its certificate. */
  public PeerLinkPool(Optional<LinkTls> tls) {
    this(tls, InetAddress::getByName);
  }

  PeerLinkPool(Optional<LinkTls> tls, PeerAddressResolver.Resolver resolver) {
    this.tls = tls;
    this.names = new PeerAddressResolver(resolver);
    var unused =
        loops
            .next()
            .scheduleWithFixedDelay(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Sends a client's request to the server at {@code host:port}.
   *
   * @return fails when there was no answer in time: what became of it is not known
   */
  public CompletableFuture<RaftClientReply> send(
      String address, RaftClientRequest request, Duration timeout) {
    if (request instanceof GroupInfoRequest info) {
      return askOfClient(
              address,
              RaftRequestType.GROUP_INFO,
              ClientProtoUtils.toGroupInfoRequestProto(info),
              timeout)
          .thenApply(PeerLinkPool::groupInfo);
    }
    return (request instanceof SetConfigurationRequest change
            ? askOfClient(
                address,
                RaftRequestType.SET_CONFIGURATION,
                ClientProtoUtils.toSetConfigurationRequestProto(change),
                timeout)
            : askOfClient(
                address,
                RaftRequestType.CLIENT,
                ClientProtoUtils.toRaftClientRequestProto(request),
                timeout))
        .thenApply(PeerLinkPool::reply);
  }

  private CompletableFuture<ByteString> askOfClient(
      String address, RaftRequestType question, MessageLite payload, Duration timeout) {
    return link(ofClients, address).ask(question, payload, timeout);
  }

  /** As Raft servers among themselves. */
  CompletableFuture<ByteString> ask(
      String address, RaftRequestType question, MessageLite payload, Duration timeout) {
    return link(ofRaft, address).ask(question, payload, timeout);
  }

  /** Notes that a node's Raft server has said something, asked or by itself. */
  void recordContact(RaftPeerId node) {
    heard.put(node, System.nanoTime());
  }

  /** Whether a node's Raft server has said anything within this time. */
  public boolean hasHeardFrom(String node, Duration within) {
    Long at = heard.get(RaftPeerId.valueOf(node));
    return at != null && System.nanoTime() - at < within.toNanos();
  }

  /**
   * Whether there is no connection to {@code host:port}, and attempts have failed for this long.
   * While it is asked regularly, it keeps trying.
   */
  public boolean isUnreachable(String address, Duration time) {
    List<PeerLink> links =
        Stream.of(ofRaft, ofClients).map(all -> all.get(address)).filter(Objects::nonNull).toList();
    return links.stream().noneMatch(PeerLink::isConnected)
        && links.stream().anyMatch(link -> link.hasFailedFor(time));
  }

  private PeerLink link(Map<String, PeerLink> links, String address) {
    return links.computeIfAbsent(address, to -> new PeerLink(to, bootstrap, names, tls));
  }

  private static RaftClientReply reply(ByteString bytes) {
    try {
      return ClientProtoUtils.toRaftClientReply(RaftClientReplyProto.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("malformed reply", e);
    }
  }

  private static GroupInfoReply groupInfo(ByteString bytes) {
    try {
      return ClientProtoUtils.toGroupInfoReply(GroupInfoReplyProto.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("malformed reply", e);
    }
  }

  private void sweep() {
    long now = System.nanoTime();
    ofRaft.values().forEach(link -> link.expireRequests(now));
    ofClients.values().forEach(link -> link.expireRequests(now));
    ofClients
        .values()
        .removeIf(
            link -> {
              boolean isIdle = link.isIdleSince(now - IDLE_TIMEOUT.toNanos());
              if (isIdle) {
                link.close();
              }
              return isIdle;
            });
  }

  EventLoopGroup loops() {
    return loops;
  }

  Optional<LinkTls> tls() {
    return tls;
  }

  /** May be called twice. */
  @Override
  public void close() {
    ofRaft.values().forEach(PeerLink::close);
    ofClients.values().forEach(PeerLink::close);
    names.close();
    var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  /** Waits until nothing of a closed one is connected, and nothing listens. */
  public void awaitClosed() {
    var unused = loops.terminationFuture().awaitUninterruptibly();
  }
}
