package dev.staffetta.store.link;

import static dev.staffetta.store.StoreCluster.soon;
import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.staffetta.store.Store;
import dev.staffetta.store.StoreCluster;
import dev.staffetta.store.TestStores;
import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.replica.ReplicaTestAccess;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * The guards that the peer links add to Ratis, on three real stores. Node 1 leads, and no election
 * times out.
 */
@Tag("release")
class RaftGuardsTest {
  @TempDir Path directory;
  private StoreCluster cluster;

  @BeforeEach
  void open() {
    cluster = StoreCluster.of(3, directory, "partitions = 1", "raft.election-timeout = 120s");
    write(1, "first");
    awaitLogOf(1, 2);
    awaitLogOf(1, 3);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void anAppendIsNotConfirmedAfterAVoteForAShorterLog() throws Exception {
    TermIndex last = last(2);
    CompletableFuture<Void> stall = stallAppends(2);
    CompletableFuture<AppendEntriesReplyProto> reply;
    try {
      reply = appendAfter(last);
      assertThat(rpc(3).requestVote(vote(3, 2, last)).getServerReply().getSuccess()).isTrue();
    } finally {
      stall.complete(null);
    }

    assertThat(await(reply).getResult()).isEqualTo(AppendResult.NOT_LEADER);
    assertThat(await(reply).getTerm()).isEqualTo(last.getTerm() + 1);
  }

  @Test
  void aFollowerDoesNotStandForElectionWhileAnAppendIsPending() throws Exception {
    TermIndex last = last(2);
    CompletableFuture<Void> stall = stallAppends(2);
    try {
      var unused = appendAfter(last);
      StartLeaderElectionRequestProto request =
          StartLeaderElectionRequestProto.newBuilder()
              .setServerRequest(head(1, 2))
              .setLeaderLastEntry(last.toProto())
              .build();

      assertThat(rpc(1).startLeaderElection(request).getServerReply().getSuccess()).isFalse();
      assertThatThrownBy(() -> rpc(2).requestVote(vote(2, 3, last)))
          .hasMessageContaining("not on the disk yet");
    } finally {
      stall.complete(null);
    }
  }

  @Test
  void appenderLogsAWarningAndContinuesAfterAnException() {
    List<ILoggingEvent> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> recorder =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent line) {
            lines.add(line);
          }
        };
    recorder.start();
    Logger logger = (Logger) LoggerFactory.getLogger(LinkLogAppender.class);
    Level level = logger.getLevel();
    logger.setLevel(Level.WARN);
    logger.addAppender(recorder);
    try {
      // No socket address can be made of this, which the appender finds out as it sends.
      cluster
          .node(1)
          .replicas()
          .updateNodeAddresses(List.of(new StorePeer("node3", "127.0.0.1", 70_000)));
      write(1, "second");
      soon().until(() -> lines.stream().anyMatch(l -> l.getFormattedMessage().contains("node3")));

      cluster.node(1).replicas().updateNodeAddresses(cluster.peers(3));
      write(1, "third");
      awaitLogOf(1, 3);
    } finally {
      logger.detachAppender(recorder);
      logger.setLevel(level);
    }
  }

  @Test
  void aFollowerWhoseLastEntryWasJustTruncatedCatchesUp() {
    long next = last(3).getIndex() + 1;
    cluster.stop(3);
    // A new term begins a new segment, and whole segments are truncated.
    TestStores.handOver(cluster.node(1), 0, "node2");
    write(2, "second");
    soon().until(() -> cluster.node(1).status().get(0).appliedIndex() >= next);
    ReplicaTestAccess.cutLog(cluster.node(1), 0);
    soon().until(() -> division(1).getRaftLog().getStartIndex() == next);
    TestStores.handOver(cluster.node(2), 0, "node1");
    write(1, "third");

    cluster.open(3);

    awaitLogOf(1, 3);
    // A follower may learn of the last commit only from a heartbeat, which is a minute away here.
    await(cluster.node(3).barrier(0));
    assertThat(cluster.node(3).reader(0).get(bytes("third"))).isPresent();
  }

  @Test
  void aVoteIsDurableBeforeItIsSentAndATermBeforeItIsFollowed() throws Exception {
    TermIndex last = last(2);
    AppendEntriesRequestProto heartbeat =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(head(2, 3))
            .setLeaderTerm(last.getTerm() + 1)
            .build();

    // One recording, since JFR may lose a path that an earlier one has had.
    List<String> synced =
        syncedDuring(
            () -> {
              rpc(3).requestVote(vote(3, 2, last));
              rpc(2).appendEntries(heartbeat);
            });

    assertThat(synced)
        .as("candidate, voter, then follower")
        .containsSubsequence(current(3), current(2), current(3));
  }

  @Test
  void aNodeDoesNotAnswerForAnotherWhoseAddressItHas() {
    StorePeer second = cluster.node(2).peerAddress();
    cluster
        .node(1)
        .replicas()
        .updateNodeAddresses(List.of(new StorePeer("node3", second.host(), second.port())));

    assertThatThrownBy(() -> rpc(1).requestVote(vote(1, 3, last(1))))
        .hasMessageContaining("this is node2, not node3");
    AppendEntriesRequestProto heartbeat =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(head(1, 3))
            .setLeaderTerm(last(1).getTerm())
            .build();
    assertThatThrownBy(() -> rpc(1).appendEntries(heartbeat))
        .hasMessageContaining("this is node2, not node3");
  }

  @Test
  @SuppressWarnings("unchecked")
  void aGroupThatIsStillBeingOpenedRejectsASnapshotNotification() throws Exception {
    AtomicReference<RaftPeerRole> role =
        (AtomicReference<RaftPeerRole>) field(field(division(3), "role"), "role");
    InstallSnapshotRequestProto notification =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(head(1, 3))
            .setNotification(
                InstallSnapshotRequestProto.NotificationProto.newBuilder()
                    .setFirstAvailableTermIndex(last(1).toProto()))
            .build();
    try {
      // Repeated, because a heartbeat may give the group its role back in between.
      soon()
          .untilAsserted(
              () -> {
                role.set(null);
                assertThatThrownBy(() -> rpc(1).installSnapshot(notification))
                    .hasMessageContaining("is still being opened");
              });
    } finally {
      role.set(RaftPeerRole.FOLLOWER);
    }
  }

  @ParameterizedTest(name = "on node {0}")
  @ValueSource(ints = {2, 3})
  void aDeposedLeadersSnapshotNotificationLeavesTheMembershipUnchanged(int node) throws Exception {
    InstallSnapshotRequestProto late = notificationWithoutNode3(1, node, membershipIndex(1));
    TestStores.handOver(cluster.node(1), 0, "node2");
    write(2, "second");
    awaitLogOf(2, 3);
    await(cluster.node(node).barrier(0));
    Path file = Path.of(current(node), "raft-meta.conf");
    byte[] saved = Files.readAllBytes(file);

    assertThat(rpc(1).installSnapshot(late).getResult())
        .isEqualTo(InstallSnapshotResult.NOT_LEADER);

    assertThat(division(node).getRaftConf().getCurrentPeers()).hasSize(3);
    assertThat(file).hasBinaryContent(saved);
  }

  @Test
  void aSnapshotNotificationIsRejectedAfterALaterMembershipOfTheSameLeader() {
    TestStores.handOver(cluster.node(1), 0, "node2");
    write(2, "second");
    awaitLogOf(2, 3);
    InstallSnapshotRequestProto late = notificationWithoutNode3(2, 3, membershipIndex(2) - 1);

    assertThatThrownBy(() -> rpc(2).installSnapshot(late))
        .hasMessageContaining("has changed the membership since");

    assertThat(division(3).getRaftConf().getCurrentPeers()).hasSize(3);
  }

  @Test
  void aLateSnapshotNotificationDoesNotReplaceAMembershipThatHasLeftTheLog() throws Exception {
    TestStores.handOver(cluster.node(1), 0, "node2");
    write(2, "second");
    await(cluster.node(3).barrier(0));
    long index = membershipIndex(3);
    ReplicaTestAccess.rollLog(cluster.node(3), 0);
    write(2, "third");
    awaitLogOf(2, 3);
    await(cluster.node(3).barrier(0));
    ReplicaTestAccess.cutLog(cluster.node(3), 0);
    soon().until(() -> division(3).getRaftLog().getTermIndex(index) == null);

    rpc(2).installSnapshot(notificationWithoutNode3(2, 3, index - 1));

    assertThat(division(3).getRaftConf().getCurrentPeers()).hasSize(3);
  }

  @Test
  void aSnapshotNotificationInAnotherLeadersTermLeavesTheMembershipUnchanged() throws Exception {
    assertThat(
            rpc(2).installSnapshot(notificationWithoutNode3(2, 3, membershipIndex(2))).getResult())
        .isEqualTo(InstallSnapshotResult.NOT_LEADER);

    assertThat(division(3).getRaftConf().getCurrentPeers()).hasSize(3);
  }

  @Test
  void aNewLeadersSnapshotNotificationReplacesAnUncommittedMembership() throws Exception {
    long committed = membershipIndex(2);
    TermIndex last = last(2);
    appendToNode2(last, membershipWithoutNode3(last.getTerm(), last.getIndex() + 1));

    rpc(1)
        .installSnapshot(
            notificationWithoutNode3(1, 2, committed).toBuilder()
                .setLeaderTerm(last.getTerm() + 1)
                .build());

    assertThat(membershipIndex(2)).isEqualTo(committed);
  }

  @Test
  void aNewLeadersSnapshotNotificationReplacesAMembershipThatIsNotInTheLog() throws Exception {
    long committed = membershipIndex(2);
    TermIndex last = last(2);
    long beyondTheLog = last.getIndex() + 100;
    rpc(1).installSnapshot(notificationWithoutNode3(1, 2, beyondTheLog));
    assertThat(membershipIndex(2)).isEqualTo(beyondTheLog);

    rpc(1)
        .installSnapshot(
            notificationWithoutNode3(1, 2, committed).toBuilder()
                .setLeaderTerm(last.getTerm() + 1)
                .build());

    assertThat(membershipIndex(2)).isEqualTo(committed);
  }

  @Test
  void aMembershipIsAdoptedFromABatchThatOverwritesUncommittedEntries() throws Exception {
    TermIndex last = last(2);
    long next = last.getIndex() + 1;
    long newTerm = last.getTerm() + 1;
    appendToNode2(last, emptyEntry(last.getTerm(), next));

    appendToNode2(last, emptyEntry(newTerm, next), membershipWithoutNode3(newTerm, next + 1));

    assertThat(division(2).getRaftConf().getCurrentPeers()).hasSize(2);
  }

  @Test
  void aLateCopyOfABatchLeavesALaterMembershipUnchanged() throws Exception {
    TermIndex last = last(2);
    LogEntryProto first = emptyEntry(last.getTerm(), last.getIndex() + 1);
    appendToNode2(last, first);
    appendToNode2(last(2), membershipWithoutNode3(last.getTerm(), last.getIndex() + 2));

    appendToNode2(last, first);

    assertThat(division(2).getRaftConf().getCurrentPeers()).hasSize(2);
  }

  /** Appends without committing, as node 1 would in the term of the first entry. */
  private void appendToNode2(TermIndex previous, LogEntryProto... entries) throws IOException {
    AppendEntriesRequestProto request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(head(1, 2))
            .setLeaderTerm(entries[0].getTerm())
            .setPreviousLog(previous.toProto())
            .addAllEntries(List.of(entries))
            .build();
    assertThat(rpc(1).appendEntries(request).getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  private static LogEntryProto emptyEntry(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setMetadataEntry(MetadataProto.getDefaultInstance())
        .build();
  }

  private LogEntryProto membershipWithoutNode3(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder()
                .addPeers(division(1).getPeer().getRaftPeerProto())
                .addPeers(division(2).getPeer().getRaftPeerProto()))
        .build();
  }

  private long membershipIndex(int node) {
    return division(node).getRaftConf().getLogEntryIndex();
  }

  /** A notification as the leader would have sent it before node 3 became a member. */
  private InstallSnapshotRequestProto notificationWithoutNode3(int from, int to, long index) {
    return InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(head(from, to))
        .setLeaderTerm(last(from).getTerm())
        .setNotification(
            InstallSnapshotRequestProto.NotificationProto.newBuilder()
                .setFirstAvailableTermIndex(last(from).toProto()))
        .setLastRaftConfigurationLogEntryProto(membershipWithoutNode3(0, index))
        .build();
  }

  @Test
  void aFollowerThatTakesNoEntriesFallsOutOfSync() throws Exception {
    CompletableFuture<Void> stall = stallAppends(3);
    try {
      write(1, "second");
      soon().until(() -> !isInSync(3));
      assertThat(isInSync(2)).isTrue();
    } finally {
      stall.complete(null);
    }
    soon().until(() -> isInSync(3));
  }

  private boolean isInSync(int follower) {
    return cluster.node(1).status().get(0).followers().stream()
        .anyMatch(f -> f.node().equals(StoreCluster.name(follower)) && f.inSync().orElseThrow());
  }

  private interface Call {
    void run() throws IOException;
  }

  /** The paths that were fsynced, in order. */
  private List<String> syncedDuring(Call call) throws IOException {
    Path file = directory.resolve("syncs.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      call.run();
      recording.stop();
      recording.dump(file);
    }
    return RecordingFile.readAllEvents(file).stream()
        .sorted((one, other) -> one.getEndTime().compareTo(other.getEndTime()))
        .map(event -> event.getString("path"))
        .toList();
  }

  private String current(int node) {
    return division(node).getRaftStorage().getStorageDir().getCurrentDir().toString();
  }

  /** Holds appends back between Ratis' check of their term and their write, until completed. */
  @SuppressWarnings("unchecked")
  private CompletableFuture<Void> stallAppends(int node) throws ReflectiveOperationException {
    CompletableFuture<Void> stall = new CompletableFuture<>();
    Object previous = field(field(division(node), "appendLogTermIndices"), "future");
    ((AtomicReference<CompletableFuture<Void>>) previous).set(stall);
    return stall;
  }

  private static Object field(Object of, String name) throws ReflectiveOperationException {
    Field field = of.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(of);
  }

  /** Sends node 2 an entry as node 1 does, and returns once node 2 has accepted its term. */
  private CompletableFuture<AppendEntriesReplyProto> appendAfter(TermIndex last) throws Exception {
    CompletableFuture<AppendEntriesReplyProto> reply =
        rpc(1)
            .appendEntriesAsync(
                AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(head(1, 2))
                    .setLeaderTerm(last.getTerm())
                    .setPreviousLog(last.toProto())
                    .addEntries(emptyEntry(last.getTerm(), last.getIndex() + 1))
                    .build());
    Object queue = field(division(2), "appendLogTermIndices");
    soon().until(() -> !((Map<?, ?>) field(queue, "map")).isEmpty());
    return reply;
  }

  private RequestVoteRequestProto vote(int candidate, int voter, TermIndex last) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(head(candidate, voter))
        .setCandidateTerm(last.getTerm() + 1)
        .setCandidateLastEntry(last.toProto())
        .build();
  }

  private RaftRpcRequestProto.Builder head(int from, int to) {
    return ClientProtoUtils.toRaftRpcRequestProtoBuilder(
        division(from).getMemberId(), division(to).getId());
  }

  private LinkRaftServerRpc rpc(int node) {
    return (LinkRaftServerRpc) division(node).getRaftServer().getServerRpc();
  }

  private RaftServer.Division division(int node) {
    return ReplicaTestAccess.division(cluster.node(node), 0);
  }

  private TermIndex last(int node) {
    return division(node).getRaftLog().getLastEntryTermIndex();
  }

  private void awaitLogOf(int leader, int follower) {
    soon()
        .until(
            () ->
                cluster.node(leader).status().get(0).followers().stream()
                    .anyMatch(f -> f.node().equals(StoreCluster.name(follower)) && f.lag() == 0));
  }

  private void write(int node, String key) {
    Store store = cluster.node(node);
    soon().until(() -> store.leads(0));
    await(store.write(0, WriteBatch.uncheckedBuilder().put(bytes(key), bytes("1")).build()));
  }
}
