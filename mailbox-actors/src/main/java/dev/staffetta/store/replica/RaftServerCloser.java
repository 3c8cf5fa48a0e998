package dev.staffetta.store.replica;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a Raft server completely, so that the same process can reopen its groups.
 *
 * <p>Ratis does not ensure this: its server skips a group that one of the group's own threads is
 * closing, which may take a while and holds the lock on its files; and a server that has not
 * started, or failed to start, closes none of its groups.
 */
final class RaftServerCloser {
  private static final Logger log = LoggerFactory.getLogger(RaftServerCloser.class);
  private static final long POLL_INTERVAL_MILLIS = 10;
  private static final long LOG_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private RaftServerCloser() {}

  static void close(RaftServer server) {
    List<RaftServer.Division> groups = groups(server);
    for (RaftServer.Division group : groups) {
      RatisCacheEviction.stop(server, group.getMemberId().getGroupId());
    }
    close("the server", server::close);
    for (RaftServer.Division group : groups) {
      close(group.getMemberId().toString(), group::close);
    }
    close("the port", server.getServerRpc()::close);
    groups.forEach(RaftServerCloser::awaitClosed);
  }

  private static List<RaftServer.Division> groups(RaftServer server) {
    List<RaftServer.Division> groups = new ArrayList<>();
    for (RaftGroupId group : server.getGroupIds()) {
      try {
        groups.add(server.getDivision(group));
      } catch (IOException e) {
        log.debug("{} was never opened", group, e);
      }
    }
    return groups;
  }

  private interface Close {
    void close() throws IOException;
  }

  private static void close(String description, Close close) {
    try {
      close.close();
    } catch (IOException | RuntimeException e) {
      log.warn("The store did not close cleanly: {}", description, e);
    }
  }

  private static void awaitClosed(RaftServer.Division group) {
    long begin = System.nanoTime();
    boolean hasLogged = false;
    try {
      while (group.getInfo().getLifeCycleState() != LifeCycle.State.CLOSED) {
        if (!hasLogged && System.nanoTime() - begin > LOG_AFTER_NANOS) {
          hasLogged = true;
          log.warn("{} is still closing", group.getMemberId());
        }
        TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Shuts down an executor that works on the groups, and waits for its remaining tasks. */
  static void await(ExecutorService executor) {
    executor.shutdown();
    try {
      while (!executor.awaitTermination(LOG_AFTER_NANOS, TimeUnit.NANOSECONDS)) {
        log.warn("A replica is still being opened or closed");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
