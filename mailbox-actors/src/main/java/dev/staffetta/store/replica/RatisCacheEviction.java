package dev.staffetta.store.replica;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls the thread by which Ratis evicts cached log entries that are on disk. That thread takes
 * the log's lock, and Ratis closes the log under this lock while waiting for the thread, which
 * deadlocks if an entry arrived just before. So the thread is stopped first.
 */
final class RatisCacheEviction {
  private static final Logger log = LoggerFactory.getLogger(RatisCacheEviction.class);

  /** Grows as needed, since one log's lock may be held for as long as its disk hangs. */
  private static final Executor SHARED_THREADS =
      Executors.newCachedThreadPool(
          new ThreadFactoryBuilder().setDaemon(true).setNameFormat("store-log-cache-%d").build());

  private RatisCacheEviction() {}

  /** Replaces a log's eviction thread by a pool that all logs share. */
  static void useSharedThreads(RaftLog raftLog) throws ReflectiveOperationException {
    AwaitToRun own = thread(raftLog);
    RatisFields.set(raftLog, "cacheEviction", new PooledEviction(raftLog));
    own.close();
  }

  /**
   * Stops the eviction thread of a log that is about to be closed; until then, nothing is evicted.
   */
  static void stop(RaftServer server, RaftGroupId partition) {
    try {
      thread(server.getDivision(partition).getRaftLog()).close();
    } catch (IOException | ReflectiveOperationException | RuntimeException e) {
      // A log that is not open has no such thread.
      log.debug("{}: cannot stop the log cache eviction thread", partition, e);
    }
  }

  /**
   * Triggers one eviction run. While a follower lags, Ratis evicts only one segment for each that
   * it fills, and never makes up for a missed run; a retained log would gradually fill the heap.
   */
  static void trigger(RaftLog raftLog) {
    try {
      thread(raftLog).signal();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Ratis' log has no cache eviction thread", e);
    }
  }

  private static AwaitToRun thread(RaftLog raftLog) throws ReflectiveOperationException {
    return (AwaitToRun) RatisFields.get(raftLog, "cacheEviction");
  }

  /** Runs one eviction at a time, and never starts the thread of its superclass. */
  private static final class PooledEviction extends AwaitToRun {
    private final RaftLog raftLog;
    private final Method evict;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    PooledEviction(RaftLog raftLog) throws NoSuchMethodException {
      super("cache eviction", () -> {});
      this.raftLog = raftLog;
      this.evict = raftLog.getClass().getDeclaredMethod("checkAndEvictCache");
      evict.setAccessible(true);
    }

    @Override
    public void signal() {
      if (isRunning.compareAndSet(false, true)) {
        SHARED_THREADS.execute(this::run);
      }
    }

    private void run() {
      try {
        evict.invoke(raftLog);
      } catch (ReflectiveOperationException e) {
        // Ratis inspects the cache without its lock, so this may race with an append or a close.
        log.debug("Cannot evict cached log entries now", e);
      } finally {
        isRunning.set(false);
      }
    }
  }
}
