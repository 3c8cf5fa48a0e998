package dev.staffetta.store.replica;

import java.lang.reflect.Method;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;

/**
 * Closes the open segment of a Raft log before it is full. Only closed segments can be deleted, and
 * a quiet partition may never fill its open one.
 *
 * <p>Ratis begins the next segment with the next entry. An empty one would outlast the installation
 * of a snapshot, and refuse every entry after it.
 */
final class RatisLogRoller {
  private RatisLogRoller() {}

  /** Does nothing unless the open segment has entries, and begins at or before an index. */
  static void roll(RaftLog raftLog, long index) {
    try (AutoCloseableLock lock = ((RaftLogBase) raftLog).writeLock()) {
      Object cache = RatisFields.get(raftLog, "cache");
      Object worker = RatisFields.get(raftLog, "fileLogWorker");
      Object segment = method(cache, "getOpenSegment").invoke(cache);
      if (segment == null
          || (int) method(segment, "numOfEntries").invoke(segment) == 0
          || (long) method(segment, "getStartIndex").invoke(segment) > index) {
        return;
      }
      // Both are looked up first, because one must not run without the other.
      Method rollCache = method(cache, "rollOpenSegment", boolean.class);
      Method rollFile = method(worker, "closeLogSegment", segment.getClass());
      rollCache.invoke(cache, false);
      rollFile.invoke(worker, segment);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot close the open segment of the Raft log", e);
    }
  }

  private static Method method(Object owner, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    Method method = owner.getClass().getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }
}
