package dev.staffetta.store.link;

import dev.staffetta.store.api.FollowerTerm;
import dev.staffetta.store.disk.RestoreMarker;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft server's transport to and from its peers: {@link RaftServerRpc} over {@link PeerLinkPool}
 * and a {@link LinkListener}.
 */
public final class LinkRaftServerRpc implements RaftServerRpc, RaftServerAsynchronousProtocol {
  private static final Logger log = LoggerFactory.getLogger(LinkRaftServerRpc.class);
  private static final Duration GREETING_TIMEOUT = Duration.ofSeconds(10);

  private final RaftServer server;
  private final PeerLinkPool linkPool;
  private final RestoredElectionGuard restoredElections;
  private final LinkListener listener;
  private final FastElectionTrigger fastElection;
  private final Duration requestTimeout;
  private final HeartbeatSchedule heartbeatSchedule;
  private final NodeHeartbeatSender nodeHeartbeats;

  private final Map<RaftGroupId, LeadershipVerifier> leadershipVerifiers =
      new ConcurrentHashMap<>();

  private final Map<RaftGroupId, FollowerAppenders> appendersByGroup = new ConcurrentHashMap<>();

  /** Peer addresses from the groups' configurations. */
  private final Map<RaftPeerId, String> configuredAddresses = new ConcurrentHashMap<>();

  /** Peer addresses that the nodes announced themselves; they are newer, and take precedence. */
  private final Map<RaftPeerId, String> announcedAddresses = new ConcurrentHashMap<>();

  /** The replicas whose elections wait for {@link #start}. */
  private final Queue<RaftServer.Division> awaitingStart = new ConcurrentLinkedQueue<>();

  private final LongAdder confirmations = new LongAdder();

  private volatile boolean isStarted;

  LinkRaftServerRpc(RaftServer server, PeerLinkPool linkPool, InetSocketAddress bindAddress) {
    this.server = server;
    this.linkPool = linkPool;
    this.restoredElections = new RestoredElectionGuard(server, new LinkedPeers()::ask);
    this.listener =
        new LinkListener(
            server, linkPool, bindAddress, GREETING_TIMEOUT, peer -> onLeaderDisconnected(peer));
    this.fastElection =
        new FastElectionTrigger(
            server, listener.appendGuard(), new LinkedPeers(), listener.threads());
    this.requestTimeout =
        Duration.ofMillis(
            RaftServerConfigKeys.Rpc.requestTimeout(server.getProperties())
                .toLong(TimeUnit.MILLISECONDS));
    this.heartbeatSchedule =
        new HeartbeatSchedule(
            RaftServerConfigKeys.Rpc.timeoutMin(server.getProperties())
                    .toLong(TimeUnit.MILLISECONDS)
                / 2);
    this.nodeHeartbeats = new NodeHeartbeatSender(server::getId, this::sendNodeHeartbeat);
    scheduleNodeHeartbeats();
  }

  /** Repeats until the links are closed. */
  private void scheduleNodeHeartbeats() {
    var unused =
        linkPool
            .timer()
            .schedule(
                () -> {
                  scheduleNodeHeartbeats();
                  nodeHeartbeats.sendAll();
                  postponeElections();
                },
                heartbeatSchedule.nextMillis() - HeartbeatSchedule.nowMillis(),
                TimeUnit.MILLISECONDS);
  }

  private void postponeElections() {
    if (isStarted) {
      awaitingStart.clear();
    }
    awaitingStart.forEach(listener.nodeHeartbeats()::resetElectionTimer);
  }

  /**
   * Keeps a replica from standing for election until this node listens. No leader can reach it
   * before, and each futile election starts four threads, which slows the opening of the other
   * groups.
   */
  public static void postponeElectionUntilStart(RaftServer.Division replica) {
    if (replica.getRaftServer().getServerRpc() instanceof LinkRaftServerRpc serverRpc) {
      serverRpc.awaitingStart.add(replica);
    }
  }

  private CompletableFuture<BitSet> sendNodeHeartbeat(NodeHeartbeat heartbeat) {
    return ask(
            heartbeat.follower(),
            RaftRequestType.NODE_HEARTBEAT,
            heartbeat.encode(),
            BytesValue.parser())
        .thenApply(NodeHeartbeat::decodeReply);
  }

  HeartbeatSchedule heartbeatSchedule() {
    return heartbeatSchedule;
  }

  NodeHeartbeatSender nodeHeartbeats() {
    return nodeHeartbeats;
  }

  private void onLeaderDisconnected(RaftPeerId leader) {
    fastElection.onLeaderConnectionLost(leader);
  }

  /** The verifier of this node's leadership of a partition. */
  LeadershipVerifier leadership(RaftGroupId partition) {
    return leadershipVerifiers.computeIfAbsent(
        partition, p -> new LeadershipVerifier(followers(p)::sendHeartbeats));
  }

  FollowerAppenders followers(RaftGroupId partition) {
    return appendersByGroup.computeIfAbsent(partition, p -> new FollowerAppenders());
  }

  /**
   * Suspends the batching of appends to the followers of a partition that this node leads, for a
   * few seconds.
   *
   * @return completes, on a thread that must not block, once the followers that keep up have had
   *     time to receive the batched entries
   */
  public static CompletionStage<Void> suspendBatching(RaftServer server, RaftGroupId partition) {
    return server.getServerRpc() instanceof LinkRaftServerRpc serverRpc
        ? serverRpc.followers(partition).suspendBatching()
        : CompletableFuture.completedStage(null);
  }

  /**
   * Makes this node's replica stand for election immediately. Does nothing unless it is a follower
   * in the term of its last entry, and knows no leader. May block for half a second.
   */
  public static void standForElection(RaftServer server, RaftGroupId partition, TermIndex last)
      throws IOException {
    if (server.getServerRpc() instanceof LinkRaftServerRpc serverRpc) {
      serverRpc
          .listener
          .appendGuard()
          .startElection(
              StartLeaderElectionRequestProto.newBuilder()
                  .setServerRequest(
                      ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                          RaftGroupMemberId.valueOf(server.getId(), partition), server.getId()))
                  .setLeaderLastEntry(last.toProto())
                  .build());
    }
  }

  /** Whether a follower of a partition that this node leads has recently kept up with the log. */
  public static boolean isInSync(RaftServer server, RaftGroupId partition, String follower) {
    return server.getServerRpc() instanceof LinkRaftServerRpc serverRpc
        && serverRpc.followers(partition).isInSync(RaftPeerId.valueOf(follower));
  }

  /**
   * Runs {@code next}, on a thread that may block, after a quorum has confirmed that this node
   * leads a partition. On a ready sole peer or a follower it runs immediately, as it does if the
   * requester's term confirms the leadership. The thread switch also keeps the caller's locks away
   * from the one under which Ratis confirms reads.
   */
  <A> CompletableFuture<A> afterLeadershipConfirmed(
      RaftServer.Division partition,
      Optional<FollowerTerm> requester,
      Supplier<CompletableFuture<A>> next) {
    boolean isAlone =
        partition.getRaftConf().getCurrentPeers().size() == 1
            && partition.getRaftConf().getPreviousPeers().isEmpty();
    if (isAlone
        && partition.getRaftConf().getPeer(partition.getId()) != null
        && !partition.getInfo().isLeaderReady()) {
      // Ratis would answer for a sole peer before it has replayed its log.
      return CompletableFuture.failedFuture(new LeaderNotReadyException(partition.getMemberId()));
    }
    boolean isConfirmed =
        requester.filter(term -> FollowerTerms.confirms(term, partition)).isPresent();
    if (isAlone || isConfirmed || !answersReadsAsLeader(partition)) {
      return next.get();
    }
    confirmations.increment();
    return leadership(partition.getMemberId().getGroupId())
        .confirm()
        .thenComposeAsync(leads -> next.get(), listener.threads());
  }

  /**
   * A leader that steps down changes its role first, then stops answering reads as a leader, and
   * only then clears the leader's id.
   */
  private static boolean answersReadsAsLeader(RaftServer.Division partition) {
    return partition.getInfo().isLeader()
        || partition.getId().equals(partition.getInfo().getLeaderId());
  }

  /** How many reads have waited for a quorum to confirm this node's leadership. */
  public long confirmations() {
    return confirmations.sum();
  }

  /** Records the current node addresses, which override the groups' configurations. */
  public void updateNodeAddresses(Collection<RaftPeer> peers) {
    peers.forEach(peer -> announcedAddresses.put(peer.getId(), peer.getAddress()));
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    peers.forEach(peer -> configuredAddresses.put(peer.getId(), peer.getAddress()));
  }

  @Override
  public void start() throws IOException {
    linkPool
        .counters()
        .map(exchange -> exchange.detector().restoreMarker())
        .filter(RestoreMarker::exists)
        .ifPresent(
            marker -> {
              awaitingStart.forEach(restoredElections::add);
              restoredElections.deleteOnceAllHadLeaders(
                  marker, linkPool.timer(), listener.threads());
            });
    // Port 0 would differ at each start, so no peer could know it.
    if (listener.address().getPort() != 0) {
      listener.start();
      linkPool
          .counters()
          .ifPresent(exchange -> exchange.start(this::peerAddresses, linkPool::counterTransport));
    }
    isStarted = true;
  }

  /** The nodes that share a partition with this one. Blocks while a group is being opened. */
  private Collection<String> peerAddresses() {
    Set<RaftPeerId> peers = new HashSet<>();
    for (RaftGroupId group : server.getGroupIds()) {
      try {
        server
            .getDivision(group)
            .getRaftConf()
            .getAllPeers()
            .forEach(peer -> peers.add(peer.getId()));
      } catch (IOException | RuntimeException e) {
        log.debug("{} is not open", group, e);
      }
    }
    peers.remove(server.getId());
    return peers.stream().flatMap(peer -> addressOf(peer).stream()).toList();
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return listener.address();
  }

  @Override
  public RpcType getRpcType() {
    return new LinkRpcType();
  }

  @Override
  public RaftServerAsynchronousProtocol async() {
    return this;
  }

  /** Refuses new connections; existing ones stay open. */
  public void stopListening() {
    listener.stopListening();
  }

  /** Does nothing: a broken link is reconnected when it is next needed. */
  @Override
  public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

  @Override
  public void close() {
    listener.close();
  }

  @Override
  public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(
      AppendEntriesRequestProto request) {
    return ask(
        request.getServerRequest(),
        RaftRequestType.APPEND_ENTRIES,
        request,
        AppendEntriesReplyProto.parser());
  }

  @Override
  public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request)
      throws IOException {
    ReadIndexRequestProto.Builder withTerm = request.toBuilder();
    RaftGroupId group = ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId());
    FollowerTerms.of(server.getDivision(group))
        .ifPresent(term -> FollowerTerms.write(term, withTerm.getServerRequestBuilder()));
    return ask(
        request.getServerRequest(),
        RaftRequestType.READ_INDEX,
        withTerm.build(),
        ReadIndexReplyProto.parser());
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    // However the election began, it must not be won with a log that may still be overwritten.
    listener
        .appendGuard()
        .requireNoneBefore(request.getCandidateTerm(), request.getServerRequest());
    restoredElections.requireNewestLog(request);
    listener.syncVote(request);
    return await(
        ask(
            request.getServerRequest(),
            RaftRequestType.REQUEST_VOTE,
            request,
            RequestVoteReplyProto.parser()));
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return await(appendEntriesAsync(request));
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return await(
        ask(
            request.getServerRequest(),
            RaftRequestType.INSTALL_SNAPSHOT,
            request,
            InstallSnapshotReplyProto.parser()));
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return await(
        ask(
            request.getServerRequest(),
            RaftRequestType.START_ELECTION,
            request,
            StartLeaderElectionReplyProto.parser()));
  }

  private <A> CompletableFuture<A> ask(
      RaftRpcRequestProto header, RaftRequestType question, MessageLite request, Parser<A> answer) {
    return ask(RaftPeerId.valueOf(header.getReplyId()), question, request, answer);
  }

  private <A> CompletableFuture<A> ask(
      RaftPeerId peer, RaftRequestType question, MessageLite request, Parser<A> answer) {
    Optional<String> address = addressOf(peer);
    if (address.isEmpty()) {
      return CompletableFuture.failedFuture(new IOException(peer + " is at an unknown address"));
    }
    return linkPool
        .ask(address.get(), question, request, requestTimeout)
        .thenApply(
            bytes -> {
              linkPool.recordContact(peer);
              return parse(answer, bytes);
            });
  }

  private Optional<String> addressOf(RaftPeerId peer) {
    return Optional.ofNullable(announcedAddresses.get(peer))
        .or(() -> Optional.ofNullable(configuredAddresses.get(peer)));
  }

  private static <A> A parse(Parser<A> answer, ByteString bytes) {
    try {
      return answer.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new CompletionException(e);
    }
  }

  /** Waits for a reply. Only for Ratis' own threads, which may block. */
  private static <A> A await(CompletableFuture<A> answer) throws IOException {
    try {
      return answer.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (InterruptedIOException) new InterruptedIOException("interrupted").initCause(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException io) {
        throw io;
      }
      String reason =
          e.getCause() instanceof TimeoutException
              ? e.getCause().getMessage()
              : String.valueOf(e.getCause());
      throw new IOException(reason, e.getCause());
    }
  }

  private final class LinkedPeers implements FastElectionTrigger.RemotePeers {
    @Override
    public boolean hasEnded(RaftPeerId peer) {
      return addressOf(peer)
          .map(PeerLink::parse)
          .filter(at -> ProcessExitProbe.hasExited(at.getHostString(), at.getPort()))
          .isPresent();
    }

    @Override
    public CompletableFuture<RequestVoteReplyProto> ask(RequestVoteRequestProto question) {
      return LinkRaftServerRpc.this.ask(
          question.getServerRequest(),
          RaftRequestType.REQUEST_VOTE,
          question,
          RequestVoteReplyProto.parser());
    }
  }
}
