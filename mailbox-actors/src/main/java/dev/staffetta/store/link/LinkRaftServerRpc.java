package dev.staffetta.store.link;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/**
 * A Raft server's transport to and from its peers: {@link RaftServerRpc} over {@link PeerLinkPool}
 * and a {@link LinkListener}.
 */
public final class LinkRaftServerRpc implements RaftServerRpc, RaftServerAsynchronousProtocol {
  private static final Duration GREETING_TIMEOUT = Duration.ofSeconds(10);

  private final PeerLinkPool links;
  private final LinkListener listener;
  private final FastElectionTrigger succession;
  private final Duration timeout;

  private final Map<RaftGroupId, LeadershipVerifier> leaderships = new ConcurrentHashMap<>();

  private final Map<RaftGroupId, FollowerAppenders> followers = new ConcurrentHashMap<>();

  /** Where peers are by the configurations of the groups. */
  private final Map<RaftPeerId, String> configured = new ConcurrentHashMap<>();

  /** Where they are by their own word, which is newer. */
  private final Map<RaftPeerId, String> told = new ConcurrentHashMap<>();

  LinkRaftServerRpc(RaftServer server, PeerLinkPool links, InetSocketAddress listensAt) {
    this.links = links;
    this.listener =
        new LinkListener(server, links, listensAt, GREETING_TIMEOUT, peer -> lost(peer));
    this.succession =
        new FastElectionTrigger(
            server, listener.appendGuard(), new LinkedPeers(), listener.threads());
    this.timeout =
        Duration.ofMillis(
            RaftServerConfigKeys.Rpc.requestTimeout(server.getProperties())
                .toLong(TimeUnit.MILLISECONDS));
  }

  private void lost(RaftPeerId leader) {
    succession.onLeaderConnectionLost(leader);
  }

  /** Whether this node leads a partition. */
  LeadershipVerifier leadership(RaftGroupId partition) {
    return leaderships.computeIfAbsent(
        partition, p -> new LeadershipVerifier(followers(p)::sendHeartbeats));
  }

  FollowerAppenders followers(RaftGroupId partition) {
    return followers.computeIfAbsent(partition, p -> new FollowerAppenders());
  }

  /**
   * Has every follower of a partition that this node leads be sent each entry at once, for some
   * seconds.
   *
   * @return completes, on a thread that must not wait, when those that keep up have had the time
   */
  public static CompletionStage<Void> suspendBatching(RaftServer server, RaftGroupId partition) {
    return server.getServerRpc() instanceof LinkRaftServerRpc others
        ? others.followers(partition).suspendBatching()
        : CompletableFuture.completedStage(null);
  }

  /**
   * Has this node's replica stand for election at once. Nothing happens unless it is a follower in
   * the term of its last entry, and knows no leader. May block for half a second.
   */
  public static void standForElection(RaftServer server, RaftGroupId partition, TermIndex last)
      throws IOException {
    if (server.getServerRpc() instanceof LinkRaftServerRpc others) {
      others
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

  /** Whether a follower of a partition that this node leads has kept up with the log of late. */
  public static boolean isInSync(RaftServer server, RaftGroupId partition, String follower) {
    return server.getServerRpc() instanceof LinkRaftServerRpc others
        && others.followers(partition).isInSync(RaftPeerId.valueOf(follower));
  }

  /**
   * Waits until a majority has confirmed that this node leads a partition, where it has others to
   * ask, and goes on where it may wait for a disk. Of a follower nothing is known here: it goes on
   * at once.
   */
  <A> CompletableFuture<A> afterLeadershipConfirmed(
      RaftServer.Division partition, Supplier<CompletableFuture<A>> next) {
    boolean isAlone =
        partition.getRaftConf().getCurrentPeers().size() == 1
            && partition.getRaftConf().getPreviousPeers().isEmpty();
    return isAlone || !partition.getInfo().isLeader()
        ? next.get()
        : leadership(partition.getMemberId().getGroupId())
            .confirm()
            .thenComposeAsync(leads -> next.get(), listener.threads());
  }

  /** Takes in where nodes are now, whatever the groups' configurations say. */
  public void updateNodeAddresses(Collection<RaftPeer> peers) {
    peers.forEach(peer -> told.put(peer.getId(), peer.getAddress()));
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    peers.forEach(peer -> configured.put(peer.getId(), peer.getAddress()));
  }

  @Override
  public void start() throws IOException {
    // No peer can be told a port that differs at each start.
    if (listener.address().getPort() != 0) {
      listener.start();
    }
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

  /** Who is connected stays so; new connections are refused. */
  public void stopListening() {
    listener.stopListening();
  }

  /** Nothing is to be done: a link that broke is made again when it is needed. */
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
  public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) {
    return ask(
        request.getServerRequest(),
        RaftRequestType.READ_INDEX,
        request,
        ReadIndexReplyProto.parser());
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    // However the election began, it is not won over a log that may yet be overwritten.
    listener
        .appendGuard()
        .requireNoneBefore(request.getCandidateTerm(), request.getServerRequest());
    listener.syncVote(request);
    return wait(
        ask(
            request.getServerRequest(),
            RaftRequestType.REQUEST_VOTE,
            request,
            RequestVoteReplyProto.parser()));
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return wait(appendEntriesAsync(request));
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return wait(
        ask(
            request.getServerRequest(),
            RaftRequestType.INSTALL_SNAPSHOT,
            request,
            InstallSnapshotReplyProto.parser()));
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return wait(
        ask(
            request.getServerRequest(),
            RaftRequestType.START_ELECTION,
            request,
            StartLeaderElectionReplyProto.parser()));
  }

  private <A> CompletableFuture<A> ask(
      RaftRpcRequestProto head, RaftRequestType question, MessageLite request, Parser<A> answer) {
    RaftPeerId peer = RaftPeerId.valueOf(head.getReplyId());
    Optional<String> address = addressOf(peer);
    if (address.isEmpty()) {
      return CompletableFuture.failedFuture(new IOException(peer + " is at an unknown address"));
    }
    return links
        .ask(address.get(), question, request, timeout)
        .thenApply(
            bytes -> {
              links.recordContact(peer);
              return parse(answer, bytes);
            });
  }

  private Optional<String> addressOf(RaftPeerId peer) {
    return Optional.ofNullable(told.get(peer)).or(() -> Optional.ofNullable(configured.get(peer)));
  }

  private static <A> A parse(Parser<A> answer, ByteString bytes) {
    try {
      return answer.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new CompletionException(e);
    }
  }

  /** Blocks; of Ratis' own threads. */
  private static <A> A wait(CompletableFuture<A> answer) throws IOException {
    try {
      return answer.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (InterruptedIOException) new InterruptedIOException("interrupted").initCause(e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException io) {
        throw io;
      }
      String why =
          e.getCause() instanceof TimeoutException
              ? e.getCause().getMessage()
              : String.valueOf(e.getCause());
      throw new IOException(why, e.getCause());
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
