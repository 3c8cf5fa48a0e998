package dev.staffetta.store.link;

import dev.staffetta.async.Stages;
import dev.staffetta.store.disk.RaftMetadata;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.netty.bootstrap.ServerBootstrap;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.thirdparty.io.netty.channel.group.ChannelGroup;
import org.apache.ratis.thirdparty.io.netty.channel.group.DefaultChannelGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.SocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.GlobalEventExecutor;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections from other nodes, passes their requests to the Raft server and sends back its
 * replies.
 *
 * <p>A request may block on its partition's lock or disk, so each has its own thread; replies are
 * sent as they complete, and no partition waits for another.
 */
// What Netty's futures tell of a failure, the channel's end tells too.
@SuppressWarnings("FutureReturnValueIgnored")
final class LinkListener {
  private static final Logger log = LoggerFactory.getLogger(LinkListener.class);

  /** A leader has two questions at most on their way for each partition and follower. */
  private static final int MAX_THREADS = 256;

  private static final long IDLE_THREAD_SECONDS = 30;
  private static final int BACKLOG = 128;
  private static final long REPEATED_LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final RaftServer server;
  private final AppendEntriesGuard pieces;
  private final PeerLinkPool links;
  private final Consumer<RaftPeerId> lost;
  private final InetSocketAddress wanted;
  private final Duration greetingTimeout;
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          0,
          MAX_THREADS,
          IDLE_THREAD_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          new DefaultThreadFactory("store-link-question", true));
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final AtomicLong toldNanos = new AtomicLong(System.nanoTime() - REPEATED_LOG_NANOS);
  private volatile Optional<Channel> bound = Optional.empty();

  /**
   * At {@code wanted}, once started.
   *
   * @param greetingTimeout how long who connects may take to say who it is
   * @param lost is told of each leader whose connection ends; must not block
   */
  LinkListener(
      RaftServer server,
      PeerLinkPool links,
      InetSocketAddress wanted,
      Duration greetingTimeout,
      Consumer<RaftPeerId> lost) {
    this.server = server;
    this.pieces = new AppendEntriesGuard(server);
    this.links = links;
    this.wanted = wanted;
    this.greetingTimeout = greetingTimeout;
    this.lost = lost;
  }

  /**
   * Listens.
   *
   * @throws IOException when the address cannot be had
   */
  void start() throws IOException {
    ChannelFuture binding =
        new ServerBootstrap()
            .group(links.loops())
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel accepted) {
                    prepare(accepted);
                  }
                })
            .bind(wanted)
            .awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new IOException(
          "cannot listen for Raft connections at " + wanted + ": " + binding.cause().getMessage(),
          binding.cause());
    }
    bound = Optional.of(binding.channel());
  }

  private void prepare(SocketChannel accepted) {
    connections.add(accepted);
    links.tls().ifPresent(tls -> accepted.pipeline().addLast(tls.serverHandler(accepted.alloc())));
    accepted.pipeline().addLast(new ServerHandshake());
    LinkPipeline.addFrames(accepted.pipeline());
    accepted.pipeline().addLast(new RequestHandler());
  }

  /** Where it listens, or will. */
  InetSocketAddress address() {
    return bound.map(channel -> (InetSocketAddress) channel.localAddress()).orElse(wanted);
  }

  /** The way into the logs of this node's replicas. */
  AppendEntriesGuard appendGuard() {
    return pieces;
  }

  /** Those that may wait. */
  Executor threads() {
    return threads;
  }

  void stopListening() {
    bound.ifPresent(channel -> channel.close().awaitUninterruptibly());
  }

  void close() {
    bound.ifPresent(Channel::close);
    connections.close();
    threads.shutdownNow();
  }

  private CompletableFuture<? extends MessageLite> answer(
      RaftRequestType question, ByteString payload, RequestHandler connection) throws IOException {
    return switch (question) {
      case APPEND_ENTRIES -> {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(payload);
        requireAddressee(request.getServerRequest());
        RaftPeerId leader = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        links.recordContact(leader);
        connection.leader = Optional.of(leader);
        requireStarted(request.getServerRequest());
        yield pieces.append(request);
      }
      case READ_INDEX ->
          LeaderRequestDispatcher.readIndex(server, ReadIndexRequestProto.parseFrom(payload));
      case REQUEST_VOTE -> done(vote(RequestVoteRequestProto.parseFrom(payload)));
      case START_ELECTION ->
          done(pieces.startElection(StartLeaderElectionRequestProto.parseFrom(payload)));
      case INSTALL_SNAPSHOT -> {
        InstallSnapshotRequestProto request = InstallSnapshotRequestProto.parseFrom(payload);
        requireAddressee(request.getServerRequest());
        requireStarted(request.getServerRequest());
        yield done(pieces.installSnapshot(request));
      }
      case CLIENT ->
          LeaderRequestDispatcher.submit(
                  server,
                  ClientProtoUtils.toRaftClientRequest(RaftClientRequestProto.parseFrom(payload)))
              .thenApply(ClientProtoUtils::toRaftClientReplyProto);
      case SET_CONFIGURATION ->
          server
              .setConfigurationAsync(
                  ClientProtoUtils.toSetConfigurationRequest(
                      SetConfigurationRequestProto.parseFrom(payload)))
              .thenApply(ClientProtoUtils::toRaftClientReplyProto);
      case GROUP_INFO ->
          server
              .getGroupInfoAsync(
                  ClientProtoUtils.toGroupInfoRequest(GroupInfoRequestProto.parseFrom(payload)))
              .thenApply(ClientProtoUtils::toGroupInfoReplyProto);
    };
  }

  /**
   * Ratis takes a snapshot notification while it is still opening the group, and starts the group's
   * follower state for it. Its own start then fails, and the replica never catches up. A group has
   * no role until that moment has passed. An append is refused then too, but logged as an error.
   */
  private void requireStarted(RaftRpcRequestProto head) throws IOException {
    RaftServer.Division group = server.getDivision(ProtoUtils.toRaftGroupId(head.getRaftGroupId()));
    if (group.getInfo().getCurrentRole() == null) {
      throw new ServerNotReadyException(group.getMemberId() + " is still being opened");
    }
  }

  /**
   * A replacement may have a dead node's address under another name. Ratis would answer for both,
   * and one replica would count twice towards a quorum.
   */
  private void requireAddressee(RaftRpcRequestProto head) throws IOException {
    ByteString addressee = head.getReplyId();
    if (!addressee.isEmpty() && !addressee.equals(server.getId().toByteString())) {
      throw new IOException("this is " + server.getId() + ", not " + addressee.toStringUtf8());
    }
  }

  private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    requireAddressee(request.getServerRequest());
    RequestVoteReplyProto reply = server.requestVote(request);
    if (reply.getServerReply().getSuccess()) {
      syncVote(request);
    }
    return reply;
  }

  /** Makes this node's vote durable, for itself or another candidate. A pre-vote stores nothing. */
  void syncVote(RequestVoteRequestProto request) throws IOException {
    if (!request.getPreVote()) {
      RaftGroupId group = ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId());
      RaftMetadata.sync(server.getDivision(group).getRaftStorage());
    }
  }

  /** Who is refused comes again at once; one line a minute will do. */
  private void tell(ChannelHandlerContext context, String why) {
    long now = System.nanoTime();
    long last = toldNanos.get();
    if (now - last >= REPEATED_LOG_NANOS && toldNanos.compareAndSet(last, now)) {
      log.warn("{} is refused at the Raft port: {}", context.channel().remoteAddress(), why);
    }
  }

  private static <A> CompletableFuture<A> done(A answer) {
    return CompletableFuture.completedFuture(answer);
  }

  private final class RequestHandler extends SimpleChannelInboundHandler<ByteBuf> {
    /** Who speaks here as a leader, of some partition. */
    private volatile Optional<RaftPeerId> leader = Optional.empty();

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      leader.ifPresent(lost);
      context.fireChannelInactive();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      LinkFrame frame = LinkFrame.decode(bytes);
      Optional<RaftRequestType> question = RaftRequestType.of(frame.code());
      if (question.isEmpty()) {
        refuse(context, frame, "unknown request type " + frame.code());
        return;
      }
      try {
        threads.execute(() -> ask(context, frame, question.get()));
      } catch (RejectedExecutionException e) {
        refuse(context, frame, "too many concurrent requests");
      }
    }

    private void ask(ChannelHandlerContext context, LinkFrame frame, RaftRequestType question) {
      CompletableFuture<? extends MessageLite> answer;
      try {
        answer = answer(question, frame.payload(), this);
      } catch (IOException | RuntimeException e) {
        answer = CompletableFuture.failedFuture(e);
      }
      var unused =
          answer.whenComplete(
              (message, failure) -> {
                if (failure != null) {
                  log.debug("{} failed", question, failure);
                  refuse(context, frame, reason(failure));
                } else {
                  context.writeAndFlush(
                      LinkFrame.encode(context.alloc(), LinkFrame.ANSWER, frame.call(), message),
                      context.voidPromise());
                }
              });
    }

    private void refuse(ChannelHandlerContext context, LinkFrame frame, String why) {
      context.writeAndFlush(
          LinkFrame.refusal(context.alloc(), frame.call(), why), context.voidPromise());
    }

    private String reason(Throwable failure) {
      Throwable inner = Stages.cause(failure);
      return inner.getClass().getSimpleName() + ": " + inner.getMessage();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable why) {
      log.debug("Connection from {} failed", context.channel().remoteAddress(), why);
      LinkFailureFormatter.ofTls(why).ifPresent(reason -> tell(context, reason));
      context.close();
    }
  }

  /** Says who it is when the other side has said so. */
  private final class ServerHandshake extends LinkHandshakeHandler {
    ServerHandshake() {
      super(greetingTimeout);
    }

    @Override
    void greeted(ChannelHandlerContext context) {
      context.writeAndFlush(LinkFrame.greeting(context.alloc()));
    }

    @Override
    void refused(ChannelHandlerContext context, boolean isNode) {
      if (isNode) {
        // So that it can tell its operator the same.
        context.writeAndFlush(LinkFrame.greeting(context.alloc()));
      }
      tell(
          context,
          isNode
              ? "it runs an incompatible version: install the same version on all nodes"
              : "it is not a node");
    }
  }
}
