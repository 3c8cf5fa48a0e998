package dev.staffetta.store.replica;

import dev.staffetta.store.Store;
import dev.staffetta.store.TestStores;
import dev.staffetta.store.disk.RaftGroupDirectory;
import dev.staffetta.store.log.PartitionStateMachine;
import org.apache.ratis.server.RaftServer;

/** What tests do to a replica behind its store's back. */
public final class ReplicaTestAccess {
  private ReplicaTestAccess() {}

  /** Ratis' part of it. */
  public static RaftServer.Division division(Store store, int partition) {
    return of(store, partition).division().orElseThrow();
  }

  /** What applies its entries. */
  public static PartitionStateMachine stateMachine(Store store, int partition) {
    return of(store, partition).stateMachine();
  }

  /** Where it lies. */
  public static RaftGroupDirectory directory(Store store, int partition) {
    return TestStores.partition(store, partition).directory();
  }

  /** Cuts its log now. */
  public static void cutLog(Store store, int partition) {
    of(store, partition).truncateLog();
  }

  private static Replica of(Store store, int partition) {
    return TestStores.partition(store, partition).replica().orElseThrow();
  }
}
