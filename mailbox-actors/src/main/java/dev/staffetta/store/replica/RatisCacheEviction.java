package dev.staffetta.store.replica;

import java.io.IOException;
import java.lang.reflect.Field;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitToRun;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the thread by which Ratis evicts cached log entries that are on disk. That thread takes the
 * log's lock, and Ratis 3.2.2 closes the log under this lock while waiting for the thread, which
 * deadlocks if an entry arrived just before. So the thread is stopped first.
 */
final class RatisCacheEviction {
  private static final Logger log = LoggerFactory.getLogger(RatisCacheEviction.class);

  private RatisCacheEviction() {}

  /** Ends it in a log that will be closed next; until then the log remembers all. */
  static void stop(RaftServer server, RaftGroupId partition) {
    try {
      Object raftLog = server.getDivision(partition).getRaftLog();
      Field thread = raftLog.getClass().getDeclaredField("cacheEviction");
      thread.setAccessible(true);
      ((AwaitToRun) thread.get(raftLog)).close();
    } catch (IOException | ReflectiveOperationException | RuntimeException e) {
      // Where the log is not open there is none.
      log.debug("{}: cannot stop the log cache eviction thread", partition, e);
    }
  }
}
