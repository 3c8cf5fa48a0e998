package dev.staffetta.store.replica;

import dev.staffetta.store.Store;
import dev.staffetta.store.TestStores;
import dev.staffetta.store.disk.RaftGroupDirectory;
import dev.staffetta.store.log.PartitionStateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** Gives tests direct access to a replica's internals. */
public final class ReplicaTestAccess {
  private ReplicaTestAccess() {}

  public static RaftServer.Division division(Store store, int partition) {
    return of(store, partition).division().orElseThrow();
  }

  public static PartitionStateMachine stateMachine(Store store, int partition) {
    return of(store, partition).stateMachine();
  }

  public static RaftGroupDirectory directory(Store store, int partition) {
    return TestStores.partition(store, partition).directory();
  }

  /** Appends any bytes to the log as an entry, on the leader. */
  public static CompletionStage<ByteBuffer> append(Store store, int partition, byte[] entry) {
    return TestStores.partition(store, partition).client().writeEntry(entry);
  }

  /** Truncates the replica's Raft log now. */
  public static void cutLog(Store store, int partition) {
    of(store, partition).truncateLog();
  }

  /** Closes the log's current segment, so that it can be truncated. */
  public static void rollLog(Store store, int partition) {
    RatisLogRoller.roll(division(store, partition).getRaftLog(), Long.MAX_VALUE);
  }

  /** How long ago a follower last answered the leader. */
  public static Duration timeSinceLastReply(Store leader, int partition, String follower) {
    return of(leader, partition).timeSinceLastReply(RaftPeerId.valueOf(follower)).orElseThrow();
  }

  private static Replica of(Store store, int partition) {
    return TestStores.partition(store, partition).replica().orElseThrow();
  }
}
