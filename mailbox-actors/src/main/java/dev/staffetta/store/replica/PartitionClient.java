package dev.staffetta.store.replica;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.api.FollowerTerm;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.PartitionLayout;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.leader.RaftRequestSubmitter;
import dev.staffetta.store.log.LeaderReadProtocol;
import dev.staffetta.store.log.PartitionWriter;
import dev.staffetta.store.scrub.VerificationRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.util.Daemon;

/**
 * Sends one partition's writes, reads and barriers to its Raft group: to this node's replica, or to
 * the leader wherever it is. {@code Store} documents the guarantees. Thread-safe.
 */
public final class PartitionClient {
  /**
   * A partition count that passes every epoch check; for the partition's own records, which no
   * split moves.
   */
  static final int ANY_LAYOUT = PartitionLayout.MAX_PARTITIONS;

  private final Partition partition;
  private final RaftRequestSubmitter localSubmitter;
  private final RaftRequestSubmitter confirmedSubmitter;
  private final RaftRequestSubmitter leaderSubmitter;
  private final PartitionWriter localWriter;
  private final PartitionWriter leaderWriter;
  private final Executor readExecutor;
  private final LongAdder quorumReads = new LongAdder();
  private final LongAdder unconfirmedReads = new LongAdder();

  private volatile BarrierCache barriers;

  PartitionClient(
      Partition partition,
      StoreSettings settings,
      Partition.Services services,
      Executor readExecutor) {
    this.readExecutor = readExecutor;
    this.partition = partition;
    Duration timeout = settings.writeTimeout();
    localSubmitter =
        RaftRequestSubmitter.toOwnServer(partition, services.server(), timeout, services.timer());
    confirmedSubmitter =
        RaftRequestSubmitter.toConfirmedLeader(
            partition, services.server(), timeout, services.timer());
    leaderSubmitter =
        RaftRequestSubmitter.toLeader(partition, services.routes(), timeout, services.timer());
    String name = partition.toString();
    Executor thread = services.writerThread(partition.number());
    localWriter =
        new PartitionWriter(
            name, settings.queueBytes(), localSubmitter::write, services.commits(), thread);
    leaderWriter =
        new PartitionWriter(
            name, settings.queueBytes(), leaderSubmitter::write, services.commits(), thread);
    resetBarriers(false);
  }

  public CompletionStage<Void> write(WriteBatch batch) {
    return partition.replica().isEmpty()
        ? CompletableFuture.failedFuture(partition.unavailable("another node leads it"))
        : localWriter.write(batch);
  }

  /**
   * Writes through the leader route even if this node is the leader, because it may lose leadership
   * before the entry is sent.
   */
  public CompletionStage<Void> writeAtLeader(WriteBatch batch) {
    return leaderWriter.write(batch);
  }

  public CompletionStage<List<Optional<byte[]>>> getAtLeader(List<byte[]> keys, int partitions) {
    return quorumRead(leaderSubmitter, LeaderReadProtocol.question(keys, partitions))
        .thenApply(LeaderReadProtocol::values);
  }

  public CompletionStage<List<Optional<byte[]>>> getUnconfirmed(List<byte[]> keys, int partitions) {
    unconfirmedReads.increment();
    return leaderSubmitter
        .askUnconfirmed(LeaderReadProtocol.question(keys, partitions))
        .thenApply(LeaderReadProtocol::values);
  }

  public CompletionStage<List<Optional<byte[]>>> firstKeysAtLeader(
      List<byte[]> prefixes, int partitions) {
    return quorumRead(leaderSubmitter, LeaderReadProtocol.firstKeys(prefixes, partitions))
        .thenApply(LeaderReadProtocol::values);
  }

  public CompletionStage<List<KeyValueScan.Pair>> scanAtLeader(
      KeyRange range, int limit, int partitions) {
    return quorumRead(leaderSubmitter, LeaderReadProtocol.scan(range, limit, partitions))
        .thenApply(LeaderReadProtocol::pairs);
  }

  public CompletionStage<Void> barrier() {
    return partition.replica().isEmpty()
        ? CompletableFuture.failedFuture(partition.unavailable("it has no replica here"))
        : quorumRead(localSubmitter, Message.EMPTY).thenAccept(nothing -> {});
  }

  public CompletionStage<Void> barrier(Collection<FollowerTerm> requesters) {
    boolean isConfirmed =
        !requesters.isEmpty()
            && partition.replica().filter(replica -> replica.isConfirmedBy(requesters)).isPresent();
    return isConfirmed
        ? quorumRead(confirmedSubmitter, Message.EMPTY).thenAccept(nothing -> {})
        : barrier();
  }

  public CompletionStage<Void> barrierOncePerTerm() {
    return barriers.oncePerTerm();
  }

  /** See {@link BarrierCache#recent}. */
  public OptionalLong recentBarrier() {
    return partition.hasRunningReplica() ? barriers.recent() : OptionalLong.empty();
  }

  public long quorumReads() {
    return quorumReads.sum();
  }

  public long unconfirmedReads() {
    return unconfirmedReads.sum();
  }

  /** Refuses all writes from now on. */
  public void refuseWrites(String reason) {
    localWriter.close(reason);
    leaderWriter.close(reason);
  }

  /** Submits a whole log entry, ahead of the queued writes. */
  CompletionStage<ByteBuffer> writeEntry(byte[] entry) {
    return localSubmitter.write(entry);
  }

  /** Asks every replica to verify its data; completes with the round that they will report. */
  CompletionStage<Long> requestVerification() {
    return getAtLeader(List.of(StoreKeys.verificationRequest()), ANY_LAYOUT)
        .thenCompose(
            stored -> {
              VerificationRequest last = VerificationRequest.of(stored.get(0));
              VerificationRequest next = last.next(partition.options().clock().instant(), true);
              // A request that came in between may be for less than a full round.
              return CompareAndSet.isApplied(
                      writeAtLeader(next.replacing(last).routedAmong(ANY_LAYOUT)))
                  .thenCompose(
                      isApplied ->
                          isApplied
                              ? CompletableFuture.completedStage(next.round())
                              : requestVerification());
            });
  }

  /** The queue of writes to this node's replica. */
  PartitionWriter localWriter() {
    return localWriter;
  }

  /** Discards the cached barriers. Call it whenever the replica or its leader changes. */
  void resetBarriers(boolean isLeader) {
    barriers = new BarrierCache(this::barrier, isLeader, System::nanoTime);
  }

  private CompletionStage<Message> quorumRead(RaftRequestSubmitter submitter, Message query) {
    quorumReads.increment();
    return submitter.ask(query).whenCompleteAsync((answer, failure) -> {}, this::runOutsideRaft);
  }

  /**
   * Ratis completes a read that waited for an entry on the thread that applied it, and holds the
   * lock of the partition's reads meanwhile. A caller that took a lock there, or read another
   * partition, could deadlock. Other reads are spared the thread switch.
   */
  private void runOutsideRaft(Runnable continuation) {
    if (Thread.currentThread() instanceof Daemon) {
      readExecutor.execute(continuation);
    } else {
      continuation.run();
    }
  }
}
