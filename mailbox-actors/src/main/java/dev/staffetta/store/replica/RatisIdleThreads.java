package dev.staffetta.store.replica;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitForSignal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the threads of an idle Raft group sleep or end. Ratis has no settings for this. */
final class RatisIdleThreads {
  private static final Logger log = LoggerFactory.getLogger(RatisIdleThreads.class);

  /** Ratis keeps the threads of each group's two pools for a minute. */
  private static final long POOL_KEEP_ALIVE_SECONDS = 5;

  private RatisIdleThreads() {}

  /** Call it once, when the group is open. */
  static void reduce(RaftServer.Division group) {
    try {
      Object updater =
          ((Supplier<?>) RatisFields.get(RatisFields.get(group, "state"), "stateMachineUpdater"))
              .get();
      RatisFields.set(updater, "awaitForSignal", new LatchedSignal(updater));
      for (String pool : List.of("serverExecutor", "clientExecutor")) {
        ((ThreadPoolExecutor) RatisFields.get(group, pool))
            .setKeepAliveTime(POOL_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
      }
      RatisCacheEviction.useSharedThreads(group.getRaftLog());
    } catch (ReflectiveOperationException | RuntimeException e) {
      log.warn("{} will use more threads and CPU time while idle", group.getMemberId(), e);
    }
  }

  /**
   * Wakes the thread that applies the log. Ratis' own signal is lost unless the thread is already
   * waiting, so Ratis polls every 100 ms. This one is kept until the thread takes it.
   *
   * <p>A close signals too, and then waits until the thread has applied all committed entries. If
   * one of them fails, that would be for ever. So the wait is limited, and the log keeps the rest.
   */
  private static final class LatchedSignal extends AwaitForSignal {

    /** Installing a snapshot moves the commit index without a signal. */
    private static final long MAX_WAIT_SECONDS = 10;

    private static final Executor AFTER_CLOSE_TIMEOUT =
        CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS);

    /** The last entry to apply; Ratis leaves it null until the close. */
    private final AtomicReference<Long> stopIndex;

    /** Starts signalled, for a signal that was sent to the one that this replaces. */
    private final Semaphore signals = new Semaphore(1);

    @SuppressWarnings("unchecked")
    LatchedSignal(Object updater) throws ReflectiveOperationException {
      super(updater);
      stopIndex = (AtomicReference<Long>) RatisFields.get(updater, "stopIndex");
    }

    @Override
    public boolean await(long pollInterval, TimeUnit unit) throws InterruptedException {
      boolean isSignalled = signals.tryAcquire(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
      return signals.drainPermits() > 0 || isSignalled;
    }

    @Override
    public void signal() {
      if (signals.availablePermits() == 0) {
        signals.release();
      }
      if (stopIndex.get() != null) {
        AFTER_CLOSE_TIMEOUT.execute(() -> stopIndex.set(RaftLog.INVALID_LOG_INDEX));
      }
    }
  }
}
