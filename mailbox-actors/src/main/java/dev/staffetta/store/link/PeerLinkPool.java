package dev.staffetta.store.link;

import dev.staffetta.config.MachineDefaults;
import dev.staffetta.store.api.FollowerTerm;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.GroupInfoReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.WriteBufferWaterMark;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;

/**
 * A node's connections to all other nodes, shared by all partitions: one for Raft itself and one
 * for client requests, so that a megabyte of mail does not delay a vote. A third one carries the
 * periodic {@link CounterExchange}, also between followers; failure detection ignores it.
 */
public final class PeerLinkPool implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
  private static final long SWEEP_INTERVAL_MILLIS = 100;

  /** The launcher has the JVM cache DNS records for as long. */
  private static final long MOVE_CHECK_INTERVAL_SECONDS = 5;

  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

  private final EventLoopGroup eventLoops =
      new NioEventLoopGroup(
          MachineDefaults.ofProcess().storeLinkThreads(),
          new DefaultThreadFactory("store-link", true));
  private final ScheduledExecutorService timer = eventLoops.next();
  private final Optional<LinkTls> tls;
  private final PeerAddressResolver addressResolver;
  private final Map<String, PeerLink> raftLinks = new ConcurrentHashMap<>();
  private final Map<String, PeerLink> clientLinks = new ConcurrentHashMap<>();
  private final Map<String, PeerLink> counterLinks = new ConcurrentHashMap<>();
  private final Optional<CounterExchange> counters;
  private final LongAdder leaderRequests = new LongAdder();

  /** When each node's Raft server was last heard from, by {@link System#nanoTime}. */
  private final Map<RaftPeerId, Long> lastContactNanos = new ConcurrentHashMap<>();

  private volatile UnaryOperator<byte[]> recoveryResponder =
      request -> {
        throw new IllegalStateException("the store is still being opened");
      };

  private volatile Function<byte[], CompletionStage<byte[]>> largeAppendResponder =
      request -> CompletableFuture.failedStage(new IllegalStateException("the node is starting"));

  private final Bootstrap bootstrap =
      new Bootstrap()
          .group(eventLoops)
          .channel(NioSocketChannel.class)
          .option(ChannelOption.TCP_NODELAY, true)
          .option(ChannelOption.SO_KEEPALIVE, true)
          .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
          .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WriteBufferWaterMark.DEFAULT);

  /** Creates a node's pool; without {@code tls}, its connections are plaintext. */
  public PeerLinkPool(Optional<LinkTls> tls) {
    this(tls, InetAddress::getAllByName);
  }

  /** Creates the pool of a store, whose connections begin with a check for a rollback. */
  public PeerLinkPool(Optional<LinkTls> tls, RollbackDetector detector) {
    this(tls, InetAddress::getAllByName, Optional.of(new CounterExchange(detector)));
  }

  PeerLinkPool(Optional<LinkTls> tls, PeerAddressResolver.Resolver resolver) {
    this(tls, resolver, Optional.empty());
  }

  private PeerLinkPool(
      Optional<LinkTls> tls,
      PeerAddressResolver.Resolver resolver,
      Optional<CounterExchange> counters) {
    this.counters = counters;
    this.tls = tls;
    this.addressResolver = new PeerAddressResolver(resolver);
    var unused =
        timer.scheduleWithFixedDelay(
            this::sweep, SWEEP_INTERVAL_MILLIS, SWEEP_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    unused =
        timer.scheduleWithFixedDelay(
            this::closeLinksToMovedPeers,
            MOVE_CHECK_INTERVAL_SECONDS,
            MOVE_CHECK_INTERVAL_SECONDS,
            TimeUnit.SECONDS);
  }

  /**
   * Sends a client request to the server at {@code host:port}.
   *
   * @return fails if there was no reply in time, in which case the outcome is unknown
   */
  public CompletableFuture<RaftClientReply> send(
      String address, RaftClientRequest request, Duration timeout) {
    if (request instanceof GroupInfoRequest info) {
      return sendClientRequest(
              address,
              RaftRequestType.GROUP_INFO,
              ClientProtoUtils.toGroupInfoRequestProto(info),
              timeout)
          .thenApply(PeerLinkPool::groupInfo);
    }
    return (request instanceof SetConfigurationRequest change
            ? sendClientRequest(
                address,
                RaftRequestType.SET_CONFIGURATION,
                ClientProtoUtils.toSetConfigurationRequestProto(change),
                timeout)
            : sendClientRequest(
                address,
                RaftRequestType.CLIENT,
                ClientProtoUtils.toRaftClientRequestProto(request),
                timeout))
        .thenApply(PeerLinkPool::reply);
  }

  /** Like {@link #send}, for a read by a follower of the request's Raft group. */
  public CompletableFuture<RaftClientReply> sendRead(
      String address, RaftClientRequest request, FollowerTerm term, Duration timeout) {
    RaftClientRequestProto.Builder read =
        ClientProtoUtils.toRaftClientRequestProto(request).toBuilder();
    FollowerTerms.write(term, read.getRpcRequestBuilder());
    return sendClientRequest(address, RaftRequestType.CLIENT, read.build(), timeout)
        .thenApply(PeerLinkPool::reply);
  }

  private CompletableFuture<ByteString> sendClientRequest(
      String address, RaftRequestType requestType, MessageLite payload, Duration timeout) {
    countRequest(requestType);
    return link(clientLinks, address).ask(requestType, payload, timeout);
  }

  /** Sends a request from this node's Raft server to another. */
  CompletableFuture<ByteString> ask(
      String address, RaftRequestType requestType, MessageLite payload, Duration timeout) {
    countRequest(requestType);
    return link(raftLinks, address).ask(requestType, payload, timeout);
  }

  private void countRequest(RaftRequestType type) {
    if (type == RaftRequestType.CLIENT
        || type == RaftRequestType.READ_INDEX
        || type == RaftRequestType.LARGE_APPEND) {
      leaderRequests.increment();
    }
  }

  /** How many reads, writes and barriers this node has sent to other nodes. */
  public long leaderRequests() {
    return leaderRequests.sum();
  }

  /** Sends a request about the recovery of partitions; both directions are opaque here. */
  public CompletableFuture<byte[]> askAboutRecovery(
      String address, byte[] request, Duration timeout) {
    return sendClientRequest(
            address, RaftRequestType.RECOVERY, BytesValue.of(ByteString.copyFrom(request)), timeout)
        .thenApply(reply -> unwrap(reply));
  }

  /** Sets what answers those requests. It may block. */
  public void answerRecoveryRequests(UnaryOperator<byte[]> responder) {
    recoveryResponder = responder;
  }

  BytesValue answerRecoveryRequest(ByteString request) {
    return BytesValue.of(ByteString.copyFrom(recoveryResponder.apply(unwrap(request))));
  }

  /** Sends the request to append a large message; both directions are opaque here. */
  public CompletableFuture<byte[]> sendLargeAppend(
      String address, byte[] request, Duration timeout) {
    return sendClientRequest(address, RaftRequestType.LARGE_APPEND, wrap(request), timeout)
        .thenApply(PeerLinkPool::unwrap);
  }

  /** Sets what answers those requests. */
  public void answerLargeAppends(Function<byte[], CompletionStage<byte[]>> responder) {
    largeAppendResponder = responder;
  }

  CompletableFuture<BytesValue> answerLargeAppend(ByteString request) {
    return largeAppendResponder
        .apply(unwrap(request))
        .thenApply(PeerLinkPool::wrap)
        .toCompletableFuture();
  }

  private static BytesValue wrap(byte[] payload) {
    return BytesValue.of(UnsafeByteOperations.unsafeWrap(payload));
  }

  private static byte[] unwrap(ByteString payload) {
    try {
      return BytesValue.parseFrom(payload).getValue().toByteArray();
    } catch (InvalidProtocolBufferException e) {
      throw new CompletionException(e);
    }
  }

  /** Records that a request or a reply has arrived from a node's Raft server. */
  void recordContact(RaftPeerId node) {
    lastContactNanos.put(node, System.nanoTime());
  }

  /** Whether a node's Raft server has sent anything within the given time. */
  public boolean hasHeardFrom(String node, Duration within) {
    Long at = lastContactNanos.get(RaftPeerId.valueOf(node));
    return at != null && System.nanoTime() - at < within.toNanos();
  }

  /**
   * Whether {@code host:port} has not replied, and attempts to connect have failed, for this long.
   * While it is asked regularly, it keeps trying.
   */
  public boolean isUnreachable(String address, Duration time) {
    return retryIfFailed(address)
        && linksTo(address).noneMatch(link -> link.hasReplyWithin(time))
        && linksTo(address).anyMatch(link -> link.hasFailedFor(time));
  }

  /**
   * Tries to connect again if the last attempt failed, however long ago; returns whether it did
   * fail.
   */
  public boolean retryIfFailed(String address) {
    return linksTo(address).map(PeerLink::retryIfFailed).reduce(false, Boolean::logicalOr);
  }

  private Stream<PeerLink> linksTo(String address) {
    return Stream.of(raftLinks, clientLinks).map(all -> all.get(address)).filter(Objects::nonNull);
  }

  private PeerLink link(Map<String, PeerLink> links, String address) {
    return links.computeIfAbsent(address, to -> newLink(to, false));
  }

  private PeerLink newLink(String address, boolean isQuiet) {
    return new PeerLink(address, bootstrap, addressResolver, tls, counters, isQuiet);
  }

  /** Sends the requests of the {@link CounterExchange} to {@code host:port}. */
  CounterExchange.Transport counterTransport(String address) {
    return (type, payload) ->
        counterLinks
            .computeIfAbsent(address, to -> newLink(to, true))
            .ask(type, payload, CounterExchange.TIMEOUT);
  }

  Optional<CounterExchange> counters() {
    return counters;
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
    raftLinks.values().forEach(link -> link.expireRequests(now));
    expireAndCloseIdle(clientLinks, now);
    expireAndCloseIdle(counterLinks, now);
  }

  private void closeLinksToMovedPeers() {
    Stream.of(raftLinks, clientLinks, counterLinks)
        .flatMap(links -> links.values().stream())
        .forEach(PeerLink::disconnectIfMoved);
  }

  private static void expireAndCloseIdle(Map<String, PeerLink> links, long now) {
    links.values().forEach(link -> link.expireRequests(now));
    links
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

  /** For tasks that do not block; ends with the pool. */
  ScheduledExecutorService timer() {
    return timer;
  }

  EventLoopGroup loops() {
    return eventLoops;
  }

  Optional<LinkTls> tls() {
    return tls;
  }

  /** Closes all links. Idempotent. */
  @Override
  public void close() {
    counters.ifPresent(CounterExchange::stop);
    counterLinks.values().forEach(PeerLink::close);
    raftLinks.values().forEach(PeerLink::close);
    clientLinks.values().forEach(PeerLink::close);
    addressResolver.close();
    var unused = eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    // Last, so that a hung disk does not keep heartbeats going, and so delay the failover.
    counters.ifPresent(CounterExchange::awaitLastSave);
  }

  /** Waits until all connections and listeners of the closed pool are gone. */
  public void awaitClosed() {
    var unused = eventLoops.terminationFuture().awaitUninterruptibly();
  }
}
