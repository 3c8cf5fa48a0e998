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

  private static final int REPLICAS = 3;

  private final RaftServer.Division leader;
  private final FollowerInfo follower;
  private volatile FollowerLatency pace = FollowerLatency.at(System.nanoTime());

  /** Whether the last piece had all that there was: one that is catching up does not rest. */
  private volatile boolean wasSentAll;

  /** What it was last told to be committed, and when. */
  private long toldCommitted = RaftLog.INVALID_LOG_INDEX;

  private long toldNanos = System.nanoTime() - FollowerLatency.MAX_BATCH_DELAY.toNanos();

  FollowerAppendBatcher(RaftServer.Division leader, FollowerInfo follower) {
    this.leader = leader;
    this.follower = follower;
  }

  /**
   * For how long nothing needs to be sent to it; none or less: now.
   *
   * @param other of the other follower, which answers
   */
  long delayNanos(FollowerAppendBatcher other) {
    RaftConfiguration replicas = leader.getRaftConf();
    boolean areTwoAMajority =
        replicas.getPreviousPeers().isEmpty()
            && replicas.getCurrentPeers().size() == REPLICAS
            && replicas.getPeer(leader.getId()) != null;
    return wasSentAll && areTwoAMajority && knowsItsPlace() && other.hasCommitted()
        ? pace.delayNanos(other.pace, hasCommitted(), System.nanoTime())
        : 0;
  }

  /** Whether it has heard for certain who has replicas: a newcomer gives no vote before. */
  private boolean knowsItsPlace() {
    return follower.getCommitIndex() >= leader.getRaftConf().getLogEntryIndex();
  }

  private boolean hasCommitted() {
    return follower.getMatchIndex() >= leader.getRaftLog().getLastCommittedIndex();
  }

  /**
   * A new piece as it is to be sent. A follower applies what it hears to be committed, and many
   * entries at once cost it less than each by itself: so pieces tell it about as often as
   * heartbeats would.
   *
   * @param isAll whether it ends where the log did
   */
  AppendEntriesRequestProto prepared(AppendEntriesRequestProto piece, boolean isAll) {
    wasSentAll = isAll;
    long now = System.nanoTime();
    if (now - toldNanos >= FollowerLatency.MAX_BATCH_DELAY.toNanos() || !knowsItsPlace()) {
      toldCommitted = piece.getLeaderCommit();
      toldNanos = now;
    }
    return piece.toBuilder()
        .setLeaderCommit(Math.min(toldCommitted, piece.getLeaderCommit()))
        .build();
  }

  /** A piece goes, for the first time or again. */
  void sent() {
    pace = pace.sent(System.nanoTime());
  }

  /** It is on the follower's disk. */
  void acknowledged() {
    pace = pace.acknowledged(System.nanoTime());
  }
}
