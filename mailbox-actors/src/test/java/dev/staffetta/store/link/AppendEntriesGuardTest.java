package dev.staffetta.store.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;

/** Uses a fake Raft server whose append replies the test releases. */
@SuppressWarnings("ReferenceEquality") // A proxy's equals is implemented here.
class AppendEntriesGuardTest {
  private static final RaftRpcRequestProto HEAD =
      RaftRpcRequestProto.newBuilder()
          .setRaftGroupId(
              RaftGroupIdProto.newBuilder().setId(RaftGroupId.randomId().toByteString()))
          .build();

  private final Queue<CompletableFuture<AppendEntriesReplyProto>> written = new ArrayDeque<>();
  private final Queue<Runnable> duringInstallation = new ArrayDeque<>();
  private RaftServer.Division log = log();
  private final AppendEntriesGuard guard = new AppendEntriesGuard(server());

  private RaftServer server() {
    return (RaftServer)
        Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(),
            new Class<?>[] {RaftServer.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "getDivision" -> log;
                  case "installSnapshot" -> {
                    Optional.ofNullable(duringInstallation.poll()).ifPresent(Runnable::run);
                    yield InstallSnapshotReplyProto.getDefaultInstance();
                  }
                  case "appendEntriesAsync" -> {
                    CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
                    written.add(reply);
                    yield reply;
                  }
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  private static RaftServer.Division log() {
    return (RaftServer.Division)
        Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(),
            new Class<?>[] {RaftServer.Division.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "getInfo" -> answeringOne(DivisionInfo.class);
                  case "getRaftLog" -> answeringOne(RaftLog.class);
                  case "getMemberId", "close" -> null;
                  default -> proxy == arguments[0];
                });
  }

  /** The replica runs in term 1, its next index is 1, and it has fsynced whatever it got. */
  private static Object answeringOne(Class<?> type) {
    return Proxy.newProxyInstance(
        RaftServer.class.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "getFlushIndex" -> Long.MAX_VALUE;
              case "getLifeCycleState" -> LifeCycle.State.RUNNING;
              default -> 1L;
            });
  }

  private CompletableFuture<AppendEntriesReplyProto> append(long term, long first, long last)
      throws IOException {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder().setServerRequest(HEAD).setLeaderTerm(term);
    for (long index = first; index <= last; index++) {
      request.addEntries(LogEntryProto.newBuilder().setIndex(index));
    }
    return guard.append(request.build());
  }

  private void writeNext() {
    written.remove().complete(AppendEntriesReplyProto.getDefaultInstance());
  }

  private void assertTaken(long term, long first, long last) throws IOException {
    assertThat(append(term, first, last)).isNotDone();
  }

  private void assertRefused(long term, long first, long last) {
    assertThatThrownBy(() -> append(term, first, last))
        .isInstanceOf(IOException.class)
        .hasMessage("entries 5 to 6 are not on the disk yet");
  }

  @Test
  void otherBatchesAreRejectedUntilThePendingOneIsWritten() throws IOException {
    CompletableFuture<AppendEntriesReplyProto> piece = append(1, 5, 6);
    assertRefused(1, 5, 9);
    assertRefused(1, 7, 9);
    assertRefused(2, 5, 6);
    assertThat(piece).isNotDone();
    writeNext();
    assertThat(piece).isCompleted();
    assertTaken(2, 5, 6);
  }

  @Test
  void aResentBatchGetsTheFirstCopysReplyAndHeartbeatsPass() throws IOException {
    assertTaken(1, 5, 6);
    CompletableFuture<AppendEntriesReplyProto> resent = append(1, 5, 6);
    assertTaken(1, 7, 6);
    assertThat(written).hasSize(2);
    assertRefused(1, 7, 9);
    assertThat(resent).isNotDone();
    writeNext();
    assertThat(resent).isCompleted();
    assertTaken(1, 7, 9);
  }

  @Test
  void resendsDoNotAccumulateWhileTheDiskHangs() throws IOException {
    CompletableFuture<AppendEntriesReplyProto> first = append(1, 5, 6);

    assertThat(append(1, 5, 6))
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableOfType(ExecutionException.class);
    assertThat(written).hasSize(1);
    writeNext();
    assertThat(first).isCompleted();
  }

  @Test
  void aHeartbeatOfALaterTermWaitsForThePendingWrite() throws IOException {
    assertTaken(1, 5, 6);
    assertRefused(2, 7, 6);
    writeNext();
    assertTaken(2, 7, 6);
  }

  @Test
  void failedBatchDoesNotBlockTheNextOne() throws IOException {
    assertTaken(1, 5, 6);
    written.remove().completeExceptionally(new IOException("no disk"));
    assertTaken(1, 5, 9);
  }

  @Test
  void pendingBatchOfAClosedReplicaDoesNotBlockAppends() throws IOException {
    assertTaken(1, 5, 6);
    log = log();
    assertTaken(2, 5, 6);
    writeNext();
    assertRefused(2, 5, 9);
  }

  @Test
  void snapshotInstallationIsRejectedDuringAPendingWrite() throws IOException {
    InstallSnapshotRequestProto offer =
        InstallSnapshotRequestProto.newBuilder().setServerRequest(HEAD).build();
    assertTaken(1, 5, 6);
    assertThatThrownBy(() -> guard.installSnapshot(offer)).hasMessageContaining("not on the disk");
    writeNext();
    assertThat(guard.installSnapshot(offer)).isNotNull();
  }

  @Test
  void snapshotInstallationExcludesAppendsAndAnotherInstallation() throws IOException {
    InstallSnapshotRequestProto offer =
        InstallSnapshotRequestProto.newBuilder().setServerRequest(HEAD).build();
    duringInstallation.add(
        () -> {
          assertThatThrownBy(() -> guard.installSnapshot(offer)).hasMessageContaining("a snapshot");
          assertThatThrownBy(() -> append(2, 5, 6)).hasMessageContaining("a snapshot");
        });

    guard.installSnapshot(offer);

    assertThat(duringInstallation).isEmpty();
    assertTaken(2, 5, 6);
  }
}
