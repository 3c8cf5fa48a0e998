package dev.staffetta.store.replica;

import static dev.staffetta.store.StoreCluster.soon;
import static dev.staffetta.store.TestStores.await;

import com.google.common.reflect.Reflection;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** Injects faults into a running replica's Raft log. */
public final class RatisInternals {
  private RatisInternals() {}

  /** Keeps the log's writer from its next fsync until it is closed, as a slow disk does. */
  public static final class HeldFsync implements AutoCloseable {
    private final CompletableFuture<Void> held = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Waits until the writer wants to fsync. */
    public void awaitHeld() {
      await(held);
    }

    @Override
    public void close() {
      released.complete(null);
    }
  }

  /** The writer asks its state machine to flush just before each fsync. */
  public static HeldFsync holdFsync(RaftServer.Division replica)
      throws ReflectiveOperationException {
    HeldFsync fsync = new HeldFsync();
    RatisFields.set(
        RatisFields.get(replica.getRaftLog(), "fileLogWorker"),
        "stateMachine",
        new BaseStateMachine() {
          @Override
          public CompletableFuture<Void> flush(long index) {
            fsync.held.complete(null);
            return CompletableFuture.completedFuture(fsync.released.join());
          }
        });
    return fsync;
  }

  /** Leaves a follower as an append that has failed does. */
  @SuppressWarnings("unchecked")
  public static void failAppends(RaftServer.Division replica) throws ReflectiveOperationException {
    Object last = RatisFields.get(RatisFields.get(replica, "appendLogTermIndices"), "future");
    ((AtomicReference<CompletableFuture<Void>>) last)
        .set(CompletableFuture.failedFuture(new IOException("an earlier append has failed")));
  }

  /** Closes a replica while it applies its next entry, and then lets that entry fail. */
  public static void failNextEntryWhileClosing(RaftServer.Division replica)
      throws ReflectiveOperationException {
    Object updater =
        ((Supplier<?>) RatisFields.get(RatisFields.get(replica, "state"), "stateMachineUpdater"))
            .get();
    AtomicReference<?> stopIndex = (AtomicReference<?>) RatisFields.get(updater, "stopIndex");
    StateMachine real = replica.getStateMachine();
    RatisFields.set(
        replica,
        "stateMachine",
        Reflection.newProxy(
            StateMachine.class,
            (proxy, method, arguments) -> {
              if (!method.getName().equals("applyTransaction")) {
                return method.invoke(real, arguments);
              }
              new Thread(replica::close).start();
              soon().until(() -> stopIndex.get() != null);
              throw new IllegalStateException("the disk has failed");
            }));
  }

  /** Whether a second copy of the batch that a follower is writing waits for the reply. */
  public static boolean isPendingBatchResent(RaftServer.Division replica)
      throws ReflectiveOperationException {
    Object listener = RatisFields.get(replica.getRaftServer().getServerRpc(), "listener");
    Object writes = RatisFields.get(RatisFields.get(listener, "appendGuard"), "pendingWrites");
    Object write = ((Map<?, ?>) writes).get(replica.getMemberId().getGroupId());
    return ((CompletableFuture<?>) RatisFields.get(write, "reply")).getNumberOfDependents() > 1;
  }

  /** Drops the segment with an entry from memory, so that it is read from its file again. */
  public static void evict(RaftServer.Division replica, long index)
      throws ReflectiveOperationException {
    Object cache = RatisFields.get(replica.getRaftLog(), "cache");
    Method getSegment = cache.getClass().getDeclaredMethod("getSegment", long.class);
    getSegment.setAccessible(true);
    Object segment = getSegment.invoke(cache, index);
    Method evictCache = segment.getClass().getDeclaredMethod("evictCache");
    evictCache.setAccessible(true);
    evictCache.invoke(segment);
  }
}
