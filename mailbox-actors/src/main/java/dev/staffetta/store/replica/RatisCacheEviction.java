package dev.staffetta.store.replica;

import java.io.IOException;
import java.lang.reflect.Field;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls the thread by which Ratis evicts cached log entries that are on disk. That thread takes
 * the log's lock, and Ratis 3.2.2 closes the log under this lock while waiting for the thread,
 * which deadlocks if an entry arrived just before. So the thread is stopped first.
 */
final class RatisCacheEviction {
  private static final Logger log = LoggerFactory.getLogger(RatisCacheEviction.class);

  private RatisCacheEviction() {}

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
    Field thread = raftLog.getClass().getDeclaredField("cacheEviction");
    thread.setAccessible(true);
    return (AwaitToRun) thread.get(raftLog);
  }
}
