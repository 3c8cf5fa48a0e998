package dev.staffetta.store.replica;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the thread by which Ratis writes a log. That thread checks only once a second whether the
 * log is closed, and closing the log waits for it, so it is signalled.
 */
final class RatisLogWorkerStopper {
  private static final Logger log = LoggerFactory.getLogger(RatisLogWorkerStopper.class);

  private RatisLogWorkerStopper() {}

  /**
   * Stops the worker thread of a log that is about to be closed; a write in progress is completed.
   */
  static void stop(RaftLog raftLog) {
    try {
      Object worker = RatisFields.get(raftLog, "fileLogWorker");
      Object queue = RatisFields.get(worker, "queue");
      ReentrantLock lock = (ReentrantLock) RatisFields.get(queue, "lock");
      Condition notEmpty = (Condition) RatisFields.get(queue, "notEmpty");
      RatisFields.set(worker, "running", false);
      lock.lock();
      try {
        // An interrupt would close a file that is being written, so only an idle worker is
        // interrupted.
        if (lock.hasWaiters(notEmpty)) {
          ((ExecutorService) RatisFields.get(worker, "workerThreadExecutor")).shutdownNow();
        }
      } finally {
        lock.unlock();
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      // The worker then notices the close by itself, within a second.
      log.debug("{}: cannot stop the log worker thread", raftLog, e);
    }
  }
}
