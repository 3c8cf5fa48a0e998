package dev.staffetta.store.link;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

/**
 * Ensures that each partition's log is written one batch of entries at a time.
 *
 * <p>Ratis mistakes a batch for the one that it is already writing if both begin with the same
 * entry, and reports all of it as durable once the other is, even if it is longer or comes from a
 * newly elected leader. So a different batch is refused until the current one is written, and the
 * sender retries.
 *
 * <p>Ratis also checks an append's term under the replica's lock, but writes the entries later, on
 * another thread. In between the replica may vote for a candidate that lacks them, so the term is
 * checked again before an append is confirmed. And the late write may truncate the log, so until it
 * is done the replica neither stands for election nor lets a newer leader verify its log.
 */
final class AppendEntriesGuard {
  /** How long an election waits for a write; after that the election timeout decides. */
  private static final long ELECTION_WAIT_MILLIS = 500;

  private final RaftServer server;
  private final Map<RaftGroupId, PendingWrite> writing = new ConcurrentHashMap<>();

  /** Names a piece for certain: a leader writes no place of the log twice in its term. */
  private record BatchId(long term, long first, long last) {
    /** Holds the log while an election is started. */
    static final BatchId ELECTION = new BatchId(Long.MAX_VALUE, -1, -1);

    static BatchId of(AppendEntriesRequestProto request) {
      return new BatchId(
          request.getLeaderTerm(),
          request.getEntries(0).getIndex(),
          request.getEntries(request.getEntriesCount() - 1).getIndex());
    }
  }

  /**
   * A piece on its way to the disk.
   *
   * @param log of a replica that was closed since, it is no longer waited for
   * @param askers who wait for it: it may have been sent again
   * @param done completes when the last of them is answered
   */
  private record PendingWrite(
      RaftServer.Division log, BatchId piece, int askers, CompletableFuture<Void> done) {
    PendingWrite with(int more) {
      return new PendingWrite(log, piece, askers + more, done);
    }
  }

  /** Of the partitions of this server. */
  AppendEntriesGuard(RaftServer server) {
    this.server = server;
  }

  /**
   * Hands over a piece of a log, or a heartbeat, which never waits.
   *
   * @throws IOException also when another piece is being written
   */
  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    if (request.getEntriesCount() == 0) {
      requireNoneBefore(request.getLeaderTerm(), request.getServerRequest());
      return server.appendEntriesAsync(request);
    }
    RaftGroupId partition = partition(request.getServerRequest());
    RaftServer.Division log = server.getDivision(partition);
    begin(partition, log, BatchId.of(request));
    CompletableFuture<AppendEntriesReplyProto> reply;
    try {
      reply = server.appendEntriesAsync(request);
    } catch (IOException | RuntimeException e) {
      end(partition, log);
      throw e;
    }
    return reply
        .thenApply(answer -> inCurrentTerm(answer, request, log))
        .whenComplete((answer, failure) -> end(partition, log));
  }

  /** Takes back a confirmation if the replica has moved on to a later term. */
  private static AppendEntriesReplyProto inCurrentTerm(
      AppendEntriesReplyProto reply, AppendEntriesRequestProto request, RaftServer.Division log) {
    long term;
    // Ratis' lock of the replica: a vote reads the log first and raises the term afterwards.
    synchronized (log) {
      term = log.getInfo().getCurrentTerm();
    }
    if (term <= request.getLeaderTerm()) {
      return reply;
    }
    return reply.toBuilder()
        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
        .setResult(AppendEntriesReplyProto.AppendResult.NOT_LEADER)
        .setTerm(term)
        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
        .build();
  }

  /**
   * Has the replica stand for election now, unless a write is pending and stays so. May block for
   * half a second.
   */
  StartLeaderElectionReplyProto startElection(StartLeaderElectionRequestProto request)
      throws IOException {
    RaftGroupId partition = partition(request.getServerRequest());
    RaftServer.Division log = server.getDivision(partition);
    pending(partition)
        .ifPresent(
            now ->
                now.done()
                    .copy()
                    .completeOnTimeout(null, ELECTION_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .join());
    try {
      begin(partition, log, BatchId.ELECTION);
    } catch (IOException busy) {
      RaftRpcRequestProto head = request.getServerRequest();
      return StartLeaderElectionReplyProto.newBuilder()
          .setServerReply(
              RaftRpcReplyProto.newBuilder()
                  .setRequestorId(head.getRequestorId())
                  .setReplyId(head.getReplyId())
                  .setRaftGroupId(head.getRaftGroupId())
                  .setSuccess(false))
          .build();
    }
    try {
      return server.startLeaderElection(request);
    } finally {
      end(partition, log);
    }
  }

  /**
   * Has a partition fetched as a whole, which takes the place of its log.
   *
   * @throws IOException also when a piece is being written, of which nothing would be heard again
   */
  InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    Optional<PendingWrite> now = pending(partition(request.getServerRequest()));
    if (now.isPresent()) {
      throw busy(now.get().piece());
    }
    return server.installSnapshot(request);
  }

  /** Fails while entries of a term before this one may still be written over a replica's log. */
  void requireNoneBefore(long term, RaftRpcRequestProto head) throws IOException {
    Optional<PendingWrite> now = writing.isEmpty() ? Optional.empty() : pending(partition(head));
    if (now.isPresent() && now.get().piece().term() < term) {
      throw busy(now.get().piece());
    }
  }

  private Optional<PendingWrite> pending(RaftGroupId partition) throws IOException {
    PendingWrite now = writing.get(partition);
    return now != null && now.log().equals(server.getDivision(partition))
        ? Optional.of(now)
        : Optional.empty();
  }

  private static RaftGroupId partition(RaftRpcRequestProto head) {
    return ProtoUtils.toRaftGroupId(head.getRaftGroupId());
  }

  private void begin(RaftGroupId partition, RaftServer.Division log, BatchId piece)
      throws IOException {
    PendingWrite now =
        writing.compute(
            partition,
            (key, before) -> {
              if (before == null || !before.log().equals(log)) {
                return new PendingWrite(log, piece, 1, new CompletableFuture<>());
              }
              return before.piece().equals(piece) ? before.with(1) : before;
            });
    if (!now.piece().equals(piece)) {
      throw busy(now.piece());
    }
  }

  private void end(RaftGroupId partition, RaftServer.Division log) {
    PendingWrite before = writing.get(partition);
    PendingWrite after =
        writing.computeIfPresent(
            partition,
            (key, now) -> {
              if (!now.log().equals(log)) {
                return now;
              }
              return now.askers() == 1 ? null : now.with(-1);
            });
    if (before != null && after == null) {
      before.done().complete(null);
    }
  }

  private static IOException busy(BatchId piece) {
    return new IOException(
        piece.equals(BatchId.ELECTION)
            ? "an election is starting"
            : "entries " + piece.first() + " to " + piece.last() + " are not on the disk yet");
  }
}
