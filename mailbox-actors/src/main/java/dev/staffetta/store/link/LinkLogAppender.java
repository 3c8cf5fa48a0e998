package dev.staffetta.store.link;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates a partition's log from its leader to one follower. One batch of entries is in flight
 * at a time; entries that arrive meanwhile go into the next. A heartbeat may be in flight beside
 * it, so that a follower with a slow disk is not taken for dead. Entries are batched for longer
 * while the other follower forms the quorum ({@link FollowerAppendBatcher}).
 *
 * <p>An unanswered batch may still be on its way to the follower's disk. It is resent unchanged
 * until it is answered or this node loses leadership, because a follower mistakes a batch for the
 * one that it is already writing if both begin with the same entry.
 *
 * <p>Ratis 3.2.2 does not restart an appender that has thrown (RATIS-2499), so this one logs a
 * failure and tries again.
 */
final class LinkLogAppender extends LogAppenderBase {
  private static final Logger log = LoggerFactory.getLogger(LinkLogAppender.class);

  /** After a failure; a node that comes back must not wait long. */
  private static final long INITIAL_RETRY_DELAY_MILLIS = 20;

  private static final long RETRY_DELAY_MILLIS = 300;
  private static final int FAST_RETRIES = 10;

  /** Before a follower that said why it cannot is asked again; a piece may have a megabyte. */
  private static final long REFUSED_RETRY_DELAY_MILLIS = 100;

  /** How often a follower that fetches the whole partition is asked whether it has it. */
  private static final long SNAPSHOT_POLL_INTERVAL_MILLIS = 100;

  private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Well above the time for which appends to the slower follower are batched. */
  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final LinkRaftServerRpc peers;
  private final RaftLogBatchReader batches;
  private final LeadershipVerifier leadership;
  private final FollowerAppenders followers;
  private final FollowerAppendBatcher rest;
  private final AtomicLong nextCall = new AtomicLong();
  private final Semaphore wake = new Semaphore(0);

  /** What answers leave to be done by the thread that may wait for locks. */
  private final Queue<Runnable> afterwards = new ConcurrentLinkedQueue<>();

  private final AtomicInteger failures = new AtomicInteger();
  private volatile boolean isAppending;

  /** The last piece, until it is answered. */
  private volatile Optional<AppendEntriesRequestProto> unanswered = Optional.empty();

  /** Whether the thread looks again by itself when the follower's rest is over. */
  private volatile boolean isResting;

  private volatile boolean isBeating;
  private volatile boolean isFailing;
  private volatile long pausedUntilNanos = System.nanoTime();

  /** The last moment of which the follower is known to have the whole log. */
  private volatile long caughtUpNanos = System.nanoTime() - MAX_LAG_NANOS;

  // The appender's thread only.

  private long warnedNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

  /** Where the log ended at {@link #markNanos}; moves on when the follower has got there. */
  private long markIndex = RaftLog.INVALID_LOG_INDEX;

  private long markNanos = caughtUpNanos;

  LinkLogAppender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      LinkRaftServerRpc peers) {
    super(server, state, follower);
    this.peers = peers;
    this.batches = new RaftLogBatchReader(server);
    this.rest = new FollowerAppendBatcher(server, follower);
    this.leadership = peers.leadership(server.getMemberId().getGroupId());
    this.followers = peers.followers(server.getMemberId().getGroupId());
  }

  @Override
  public long getCallId() {
    return nextCall.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }

  @Override
  public boolean hasPendingDataRequests() {
    return unanswered.isPresent();
  }

  /** Ratis tells of every step of the log and of commits: most of it is no reason to wake up. */
  @Override
  public void notifyLogAppender() {
    boolean hasNews = hasToAppend() && !(isResting && restNanos() > 0);
    if (!isFailing && (hasNews || !afterwards.isEmpty() || getHeartbeatWaitTimeMs() <= 0)) {
      wakeUp();
    }
  }

  void wakeUp() {
    if (wake.availablePermits() == 0) {
      wake.release();
    }
  }

  private boolean hasToAppend() {
    return !isAppending && (unanswered.isPresent() || hasAppendEntries());
  }

  /** For how long entries may gather for this follower, since the other makes the majority. */
  private long restNanos() {
    return unanswered.isPresent()
        ? 0
        : followers
            .quorumSubstitute(this)
            .filter(other -> !other.isFailing)
            .map(other -> rest.delayNanos(other.rest))
            .orElse(0L);
  }

  /** Whether the follower has all that the log had a few seconds ago. */
  boolean isInSync() {
    return getFollower().getMatchIndex() >= getRaftLog().getNextIndex() - 1
        || System.nanoTime() - caughtUpNanos < MAX_LAG_NANOS;
  }

  private void noteProgress() {
    long match = getFollower().getMatchIndex();
    if (match >= markIndex) {
      long reachedNanos = markNanos;
      markNanos = System.nanoTime();
      markIndex = getRaftLog().getNextIndex() - 1;
      caughtUpNanos = match >= markIndex ? markNanos : reachedNanos;
    }
  }

  @Override
  public void run() throws InterruptedException {
    followers.begin(this);
    try {
      sendAll();
    } finally {
      followers.end(this);
    }
  }

  private void sendAll() throws InterruptedException {
    while (isRunning()) {
      long waitMillis = RETRY_DELAY_MILLIS;
      try {
        takeTurn();
        waitMillis = waitMillis();
      } catch (IOException | RuntimeException e) {
        retryAfter(e);
      }
      if (wake.tryAcquire(waitMillis, TimeUnit.MILLISECONDS)) {
        wake.drainPermits();
      }
    }
  }

  private void takeTurn() throws IOException {
    for (Runnable next = afterwards.poll(); next != null; next = afterwards.poll()) {
      next.run();
    }
    noteProgress();
    if (!isPaused() && isRunning()) {
      send();
    }
    getLeaderState().checkHealth(getFollower());
  }

  private void retryAfter(Exception failure) {
    isFailing = true;
    pause(RETRY_DELAY_MILLIS);
    long now = System.nanoTime();
    if (isRunning() && now - warnedNanos >= WARNING_INTERVAL_NANOS) {
      warnedNanos = now;
      log.warn(
          "{}: cannot replicate to {}; retrying",
          getServer().getMemberId(),
          getFollowerId(),
          failure);
    }
  }

  private boolean isPaused() {
    return pausedUntilNanos - System.nanoTime() > 0;
  }

  private long waitMillis() {
    isResting = false;
    if (!afterwards.isEmpty()) {
      return 0;
    }
    long pause = TimeUnit.NANOSECONDS.toMillis(pausedUntilNanos - System.nanoTime());
    if (pause > 0) {
      return pause + 1;
    }
    long untilHeartbeat = getHeartbeatWaitTimeMs();
    // The answer to the last one, or its being late, wakes this up.
    long idle = untilHeartbeat <= 0 && isBeating ? RETRY_DELAY_MILLIS : Math.max(untilHeartbeat, 0);
    if (!hasToAppend() || (untilHeartbeat <= 0 && isBeating && restNanos() <= 0)) {
      return idle;
    }
    isResting = true;
    long nanos = restNanos();
    return nanos <= 0 ? 0 : Math.min(idle, TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
  }

  private void send() throws IOException {
    boolean rests = restNanos() > 0;
    if ((rests || !hasToAppend()) && getHeartbeatWaitTimeMs() > 0) {
      return;
    }
    // In this order: an answer takes the piece away before it says that none is on its way.
    boolean onlyBeats = isAppending;
    Optional<AppendEntriesRequestProto> again = onlyBeats ? Optional.empty() : unanswered;
    if (again.isPresent() && (isBeating || getHeartbeatWaitTimeMs() > 0)) {
      append(again.get());
      return;
    }
    if (!onlyBeats && again.isEmpty()) {
      Optional<TermIndex> snapshot = snapshotToFetch();
      if (snapshot.isPresent()) {
        offerSnapshot(snapshot.get());
        return;
      }
    }
    if (onlyBeats && isBeating) {
      return;
    }
    long known = getRaftLog().getNextIndex() - 1;
    AppendEntriesRequestProto request =
        nextRequest(onlyBeats || rests || again.isPresent() || getHeartbeatWaitTimeMs() <= 0);
    if (!isHeartbeat(request)) {
      AppendEntriesRequestProto piece = rest.prepared(request, lastIndex(request) >= known);
      unanswered = Optional.of(piece);

      append(piece);
    } else if (!isBeating) {
      isBeating = true;
      ask(request);
    }
  }

  /** The next entries; a heartbeat if one is wanted, or the log was truncated just now. */
  private AppendEntriesRequestProto nextRequest(boolean isHeartbeat) throws IOException {
    long call = nextCall.getAndIncrement();
    if (!isHeartbeat) {
      long next = getFollower().getNextIndex();
      Optional<TermIndex> previous = batches.before(next);
      List<LogEntryProto> entries = batches.from(next);
      if (!entries.isEmpty() && (previous.isPresent() || needsNoPrevious(next))) {
        return getLeaderState()
            .newAppendEntriesRequestProto(getFollower(), entries, previous.orElse(null), call);
      }
    }
    return newAppendEntriesRequest(call, true);
  }

  /** Whether the follower takes entries from this index on without the one before being named. */
  private boolean needsNoPrevious(long next) {
    return next == RaftLog.LEAST_VALID_LOG_INDEX || next == getFollower().getSnapshotIndex() + 1;
  }

  private void append(AppendEntriesRequestProto piece) {
    isAppending = true;
    rest.sent();
    ask(piece);
  }

  private void ask(AppendEntriesRequestProto request) {
    if (isHeartbeat(request)) {
      // A piece waits for the follower's disk: who wants to hear of a heartbeat does not.
      resetHeartbeatTrigger();
    }
    long question = leadership.lastRequestNumber();
    Timestamp sent = Timestamp.currentTime();
    getFollower().updateLastRpcSendTime(isHeartbeat(request));
    try {
      var unused =
          peers
              .appendEntriesAsync(request)
              .whenComplete((reply, failure) -> answered(request, question, sent, reply, failure));
    } catch (RuntimeException e) {
      answered(request, question, sent, AppendEntriesReplyProto.getDefaultInstance(), e);
      throw e;
    }
  }

  private static boolean isHeartbeat(AppendEntriesRequestProto request) {
    return request.getEntriesCount() == 0;
  }

  /** Of a thread of the links, which must not wait. */
  private void answered(
      AppendEntriesRequestProto request,
      long question,
      Timestamp sent,
      AppendEntriesReplyProto reply,
      Throwable failure) {
    try {
      if (failure != null) {
        failed(failure);
      } else {
        heard();
        if (reply.getResult() != AppendResult.NOT_LEADER) {
          getFollower().updateLastRespondedAppendEntriesSendTime(sent);
          leadership.recordAck(
              getFollowerId(), question, getServer().getId(), getServer().getRaftConf());
        }
        judge(request, reply);
      }
    } catch (RuntimeException e) {
      log.error("{}: cannot process a reply", this, e);
    } finally {
      if (isHeartbeat(request)) {
        isBeating = false;
      } else {
        isAppending = false;
      }
      followers.wakeAll();
    }
  }

  private void heard() {
    failures.set(0);
    isFailing = false;
    getFollower().updateLastRpcResponseTime();
  }

  private void failed(Throwable why) {
    log.debug("{}: cannot append", this, why);
    boolean isThere =
        why instanceof PeerRefusedException || why.getCause() instanceof PeerRefusedException;
    pause(
        isThere
            ? REFUSED_RETRY_DELAY_MILLIS
            : failures.incrementAndGet() > FAST_RETRIES
                ? RETRY_DELAY_MILLIS
                : INITIAL_RETRY_DELAY_MILLIS);
    isFailing = true;
  }

  private void pause(long millis) {
    pausedUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void judge(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    switch (reply.getResult()) {
      case SUCCESS -> {
        getLeaderState().onFollowerCommitIndex(getFollower(), reply.getFollowerCommit());
        if (!isHeartbeat(request)) {
          taken(Math.min(reply.getMatchIndex(), lastIndex(request)));
        }
        getLeaderState().onAppendEntriesReply(this, reply);
      }
      case NOT_LEADER -> {
        pause(INITIAL_RETRY_DELAY_MILLIS);
        afterwards.add(
            () -> {
              if (!onFollowerTerm(reply.getTerm())) {
                getLeaderState().onAppendEntriesReply(this, reply);
              }
            });
      }
      case INCONSISTENCY -> {
        long first = RaftLog.INVALID_LOG_INDEX;
        if (!isHeartbeat(request)) {
          first = request.getEntries(0).getIndex();
          unanswered = Optional.empty();
        }
        getFollower().setNextIndex(getNextIndexForInconsistency(first, reply.getNextIndex()));
        getLeaderState().onAppendEntriesReply(this, reply);
      }
      default -> log.error("{}: unknown reply type {}", this, reply.getResult());
    }
  }

  /** The last piece is on the follower's disk, up to and with this entry. */
  private void taken(long last) {
    rest.acknowledged();
    unanswered = Optional.empty();
    getFollower().updateNextIndex(last + 1);
    if (getFollower().updateMatchIndex(last)) {
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
  }

  private static long lastIndex(AppendEntriesRequestProto piece) {
    return piece.getEntries(piece.getEntriesCount() - 1).getIndex();
  }

  /**
   * The first entry that the log still has, where the follower needs one before it, or where it is
   * new and must fetch the whole partition first.
   */
  private Optional<TermIndex> snapshotToFetch() {
    FollowerInfo follower = getFollower();
    RaftLog raftLog = getRaftLog();
    long start = raftLog.getStartIndex();
    boolean isNew =
        getLeaderState().isFollowerBootstrapping(follower)
            && !follower.hasAttemptedToInstallSnapshot();
    long next = follower.getNextIndex();
    // An append names the entry before its first, which may be the last one truncated (RATIS-2487).
    boolean lacksPrevious =
        next == start && !needsNoPrevious(next) && batches.before(next).isEmpty();
    boolean isBehind =
        next < raftLog.getNextIndex()
            && (next < start || start == RaftLog.INVALID_LOG_INDEX || lacksPrevious);
    if (!isNew && !isBehind) {
      return Optional.empty();
    }
    return Optional.ofNullable(raftLog.getTermIndex(start))
        .or(
            () ->
                Optional.of(
                    TermIndex.valueOf(
                        getServer().getInfo().getCurrentTerm(), raftLog.getNextIndex())));
  }

  /** Tells the follower to fetch it, which it does by itself, and hears how far it is. */
  private void offerSnapshot(TermIndex firstAvailable) {
    pause(SNAPSHOT_POLL_INTERVAL_MILLIS);
    resetHeartbeatTrigger();
    getFollower().updateLastRpcSendTime(false);
    InstallSnapshotReplyProto reply;
    try {
      reply = peers.installSnapshot(newInstallSnapshotNotificationRequest(firstAvailable));
    } catch (IOException e) {
      failed(e);
      return;
    }
    heard();
    FollowerInfo follower = getFollower();
    switch (reply.getResult()) {
      case SUCCESS, SNAPSHOT_UNAVAILABLE -> follower.setAttemptedToInstallSnapshot();
      case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
        long index = reply.getSnapshotIndex();
        log.info("{}: the follower has the partition as of {}", this, index);
        follower.setSnapshotIndex(index);
        follower.setAttemptedToInstallSnapshot();
        getLeaderState().onFollowerCommitIndex(follower, index);
        follower.updateNextIndex(index + 1);
        if (index + 1 >= getRaftLog().getStartIndex()) {
          getServer()
              .getStateMachine()
              .event()
              .notifySnapshotInstalled(InstallSnapshotResult.SUCCESS, index, follower.getPeer());
        }
        // Where there is no entry to send it may have caught up: the leader would look for that
        // only when its own time is up.
        getLeaderState().onFollowerSuccessAppendEntries(follower);
        pausedUntilNanos = System.nanoTime();
      }
      case NOT_LEADER -> onFollowerTerm(reply.getTerm());
      case IN_PROGRESS -> log.debug("{}: the follower is fetching a snapshot", this);
      default -> log.warn("{}: the follower cannot fetch a snapshot: {}", this, reply.getResult());
    }
  }
}
