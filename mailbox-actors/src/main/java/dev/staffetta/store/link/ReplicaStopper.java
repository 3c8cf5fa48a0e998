package dev.staffetta.store.link;

import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a replica whose Raft log cannot be trusted. The store then opens it again, which checks and
 * fsyncs the log's files, and rebuilds the replica if they are damaged.
 */
final class ReplicaStopper {
  private static final Logger log = LoggerFactory.getLogger(ReplicaStopper.class);

  private ReplicaStopper() {}

  /** Does not block. Does nothing if the replica is being closed already. */
  static void stop(RaftServer.Division replica, String reason) {
    if (!replica.getInfo().getLifeCycleState().isClosingOrClosed()) {
      log.error("{}: {}; restarting this replica", replica.getMemberId(), reason);
      // Closing waits for the replica's threads, and the caller is one of them.
      new Thread(replica::close, "store-replica-stopper").start();
    }
  }
}
