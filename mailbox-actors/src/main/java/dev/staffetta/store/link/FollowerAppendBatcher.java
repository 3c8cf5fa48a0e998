package dev.staffetta.store.link;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Reduces the traffic to a follower: delays appends while the other follower forms the quorum
 * ({@link FollowerLatency}), and omits the notification of each commit. Modified by the thread that
 * sends to the follower and by the replies, which take turns.
 */
final class FollowerAppendBatcher {

  private static final int REQUIRED_REPLICA_COUNT = 3;

  private final RaftServer.Division leader;
  private final FollowerInfo follower;
  private volatile FollowerLatency latency = FollowerLatency.at(System.nanoTime());

  /**
   * Whether the last batch reached the end of the log; appends to a follower that is catching up
   * are not delayed.
   */
  private volatile boolean reachedLogEnd;

  /** The commit index that was last announced to the follower. */
  private long announcedCommitIndex = RaftLog.INVALID_LOG_INDEX;

  private long announcedAtNanos = System.nanoTime() - FollowerLatency.MAX_BATCH_DELAY.toNanos();

  FollowerAppendBatcher(RaftServer.Division leader, FollowerInfo follower) {
    this.leader = leader;
    this.follower = follower;
  }

  /**
   * For how long appends to this follower may be delayed; zero or less means send now.
   *
   * @param other the batcher of the other follower, which must be responding
   */
  long delayNanos(FollowerAppendBatcher other) {
    RaftConfiguration replicas = leader.getRaftConf();
    boolean areTwoAMajority =
        replicas.getPreviousPeers().isEmpty()
            && replicas.getCurrentPeers().size() == REQUIRED_REPLICA_COUNT
            && replicas.getPeer(leader.getId()) != null;
    return reachedLogEnd
            && areTwoAMajority
            && hasCommittedConfiguration()
            && other.hasAllCommittedEntries()
        ? latency.delayNanos(other.latency, hasAllCommittedEntries(), System.nanoTime())
        : 0;
  }

  /**
   * Whether the follower is known to have committed the current configuration; a new peer does not
   * vote before that.
   */
  private boolean hasCommittedConfiguration() {
    return follower.getCommitIndex() >= leader.getRaftConf().getLogEntryIndex();
  }

  private boolean hasAllCommittedEntries() {
    return follower.getMatchIndex() >= leader.getRaftLog().getLastCommittedIndex();
  }

  /**
   * Prepares a new batch for sending. A follower applies entries when it learns that they are
   * committed, which is cheaper for many at once, so batches advance the commit index only about as
   * often as heartbeats would.
   *
   * @param reachesLogEnd whether the batch reaches the end of the log
   */
  AppendEntriesRequestProto prepared(AppendEntriesRequestProto batch, boolean reachesLogEnd) {
    reachedLogEnd = reachesLogEnd;
    long now = System.nanoTime();
    if (now - announcedAtNanos >= FollowerLatency.MAX_BATCH_DELAY.toNanos()
        || !hasCommittedConfiguration()) {
      announcedCommitIndex = batch.getLeaderCommit();
      announcedAtNanos = now;
    }
    return batch.toBuilder()
        .setLeaderCommit(Math.min(announcedCommitIndex, batch.getLeaderCommit()))
        .build();
  }

  /** Records that a batch has been sent or resent. */
  void sent() {
    latency = latency.sent(System.nanoTime());
  }

  /** Records that the follower has written the batch to disk. */
  void acknowledged() {
    latency = latency.acknowledged(System.nanoTime());
  }
}
