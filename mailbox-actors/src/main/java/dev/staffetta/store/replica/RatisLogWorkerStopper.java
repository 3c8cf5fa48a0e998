package dev.staffetta.store.replica;

import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the thread by which Ratis writes a log. That thread checks only once a second whether the
 * log is closed (3.2.2), and closing the log waits for it, so it is signalled.
 */
final class RatisLogWorkerStopper {
  private static final Logger log = LoggerFactory.getLogger(RatisLogWorkerStopper.class);

  private RatisLogWorkerStopper() {}

  /**
   * Stops the worker thread of a log that is about to be closed; a write in progress is completed.
   */
  static void stop(RaftLog raftLog) {
    try {
      Object worker = valueOf(raftLog, raftLog.getClass(), "fileLogWorker");
      Field running = field(worker.getClass(), "running");
      Object queue = valueOf(worker, worker.getClass(), "queue");
      ReentrantLock lock = (ReentrantLock) valueOf(queue, queue.getClass(), "lock");
      Condition notEmpty = (Condition) valueOf(queue, queue.getClass(), "notEmpty");
      running.setBoolean(worker, false);
      lock.lock();
      try {
        // An interrupt would close a file that is being written, so only an idle worker is
        // interrupted.
        if (lock.hasWaiters(notEmpty)) {
          ((ExecutorService) valueOf(worker, worker.getClass(), "workerThreadExecutor"))
              .shutdownNow();
        }
      } finally {
        lock.unlock();
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      // The worker then notices the close by itself, within a second.
      log.debug("{}: cannot stop the log worker thread", raftLog, e);
    }
  }

  private static Object valueOf(Object owner, Class<?> type, String name)
      throws ReflectiveOperationException {
    return field(type, name).get(owner);
  }

  private static Field field(Class<?> type, String name) throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
