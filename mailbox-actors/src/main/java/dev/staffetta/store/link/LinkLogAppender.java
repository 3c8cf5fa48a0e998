package dev.staffetta.store.link;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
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
 * <p>Once the follower has committed the whole log, the appender is idle: {@link
 * NodeHeartbeatSender} sends its periodic heartbeats. A read still gets a heartbeat of its own.
 *
 * <p>It logs a failure and tries again. If it threw, Ratis would replace it at once by an appender
 * that does not know the unanswered batch.
 */
final class LinkLogAppender extends LogAppenderBase implements NodeHeartbeatSender.IdleAppender {
  private static final Logger log = LoggerFactory.getLogger(LinkLogAppender.class);

  /**
   * The first retry delay after a failure; short, so that a node that comes back does not wait
   * long.
   */
  private static final long INITIAL_RETRY_DELAY_MILLIS = 20;

  private static final long RETRY_DELAY_MILLIS = 300;
  private static final int FAST_RETRIES = 10;

  /**
   * The retry delay after a follower has rejected a request with a reason; a batch may be a
   * megabyte.
   */
  private static final long REFUSED_RETRY_DELAY_MILLIS = 100;

  /** How often a follower that is fetching a snapshot is asked whether it has finished. */
  private static final long SNAPSHOT_POLL_INTERVAL_MILLIS = 100;

  private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Well above the time for which appends to the slower follower are batched. */
  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** An idle appender is woken when it is needed, so any long time will do. */
  private static final long IDLE_WAIT_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private final long leaderTerm;
  private final LinkRaftServerRpc serverRpc;
  private final RaftLogBatchReader batchReader;
  private final LeadershipVerifier leadershipVerifier;
  private final FollowerAppenders followerAppenders;
  private final FollowerAppendBatcher batcher;
  private final HeartbeatSchedule heartbeatSchedule;
  private final NodeHeartbeatSender nodeHeartbeats;

  /** Replaces Ratis' flag, which cannot be told apart from a periodic heartbeat that is due. */
  private final AtomicBoolean isHeartbeatRequested = new AtomicBoolean();

  /** Whether a follower's commit index has advanced since the last heartbeat was built. */
  private volatile boolean hasCommitsToReport;

  private final AtomicLong nextCallId = new AtomicLong();
  private final Semaphore wakeSignal = new Semaphore(0);

  /** Tasks that reply handlers leave to the appender's thread, which may wait for locks. */
  private final Queue<Runnable> deferredTasks = new ConcurrentLinkedQueue<>();

  private final AtomicInteger consecutiveFailures = new AtomicInteger();
  private volatile boolean isBatchInFlight;

  /** The last batch sent, until it is answered. */
  private volatile Optional<AppendEntriesRequestProto> unansweredBatch = Optional.empty();

  /** Whether the appender's thread will wake by itself when the batching delay ends. */
  private volatile boolean isDelayingAppends;

  /** When the next heartbeat is scheduled; empty if entries were sent after the last one. */
  private volatile OptionalLong scheduledHeartbeatMillis = OptionalLong.empty();

  private volatile boolean isHeartbeatInFlight;
  private volatile boolean isFailing;
  private volatile long pausedUntilNanos = System.nanoTime();

  /** The last time as of which the follower is known to have the whole log. */
  private volatile long caughtUpNanos = System.nanoTime() - MAX_LAG_NANOS;

  // When the last warning was logged. Used only by the appender's thread.

  private long lastWarningNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

  /**
   * The last index of the log at the latest progress checkpoint; advanced when the follower has
   * reached it.
   */
  private long checkpointIndex = RaftLog.INVALID_LOG_INDEX;

  private volatile long checkpointNanos = caughtUpNanos;

  LinkLogAppender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      LinkRaftServerRpc serverRpc) {
    super(server, state, follower);
    this.leaderTerm = server.getInfo().getCurrentTerm();
    this.serverRpc = serverRpc;
    this.batchReader = new RaftLogBatchReader(server);
    this.heartbeatSchedule = serverRpc.heartbeatSchedule();
    this.nodeHeartbeats = serverRpc.nodeHeartbeats();
    this.batcher = new FollowerAppendBatcher(server, follower);
    this.leadershipVerifier = serverRpc.leadership(server.getMemberId().getGroupId());
    this.followerAppenders = serverRpc.followers(server.getMemberId().getGroupId());
  }

  @Override
  public long getCallId() {
    return nextCallId.get();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }

  @Override
  public RaftPeerId getFollowerId() {
    return getFollower().getId();
  }

  @Override
  public void triggerHeartbeat() {
    if (isHeartbeatRequested.compareAndSet(false, true)) {
      notifyLogAppender();
    }
  }

  @Override
  protected void resetHeartbeatTrigger() {
    isHeartbeatRequested.set(false);
  }

  /** Never later than Ratis would send it, unless the appender is idle. */
  @Override
  public long getHeartbeatWaitTimeMs() {
    if (isHeartbeatRequested.get()) {
      return 0;
    }
    if (isIdle()) {
      return IDLE_WAIT_MILLIS;
    }
    long wait = super.getHeartbeatWaitTimeMs();
    return isHeartbeatInFlight ? wait : Math.min(wait, untilScheduledHeartbeat(wait));
  }

  private long untilScheduledHeartbeat(long otherwiseMillis) {
    long now = HeartbeatSchedule.nowMillis();
    return scheduledHeartbeatMillis.orElse(now + otherwiseMillis) - now;
  }

  @Override
  public boolean hasPendingDataRequests() {
    return unansweredBatch.isPresent();
  }

  /**
   * Ratis calls this on every log append and commit; most calls need not wake the appender's
   * thread.
   */
  @Override
  public void notifyLogAppender() {
    boolean hasEntriesDue = hasToAppend() && !(isDelayingAppends && batchDelayNanos() > 0);
    if (!isFailing
        && (hasEntriesDue || !deferredTasks.isEmpty() || getHeartbeatWaitTimeMs() <= 0)) {
      wakeUp();
    }
  }

  boolean isIdle() {
    return nodeHeartbeats.includes(this);
  }

  @Override
  public boolean isIdleAt(long commitIndex) {
    return isRunning() && !hasCommitsToReport && getRaftLog().getFlushIndex() == commitIndex;
  }

  /** Keeps the leader from stepping down. It confirms no read. */
  @Override
  public void onNodeHeartbeatAgreed() {
    getFollower().updateLastRpcResponseTime();
    long now = System.nanoTime();
    checkpointNanos = now;
    caughtUpNanos = now;
  }

  /**
   * Followers truncate their logs by each other's commit indexes, which only ordinary heartbeats
   * carry.
   */
  void reportCommits() {
    hasCommitsToReport = true;
  }

  @Override
  public void wakeUp() {
    if (wakeSignal.availablePermits() == 0) {
      wakeSignal.release();
    }
  }

  private boolean hasToAppend() {
    return !isBatchInFlight && (unansweredBatch.isPresent() || hasAppendEntries());
  }

  /**
   * For how long appends to this follower may be delayed, because the other follower forms the
   * quorum.
   */
  private long batchDelayNanos() {
    return unansweredBatch.isPresent()
        ? 0
        : followerAppenders
            .quorumSubstitute(this)
            .filter(other -> !other.isFailing)
            .map(other -> batcher.delayNanos(other.batcher))
            .orElse(0L);
  }

  /** Whether the follower has every entry that the log had a few seconds ago. */
  boolean isInSync() {
    return getFollower().getMatchIndex() >= getRaftLog().getNextIndex() - 1
        || System.nanoTime() - caughtUpNanos < MAX_LAG_NANOS;
  }

  private void noteProgress() {
    long match = getFollower().getMatchIndex();
    if (match >= checkpointIndex) {
      long reachedNanos = checkpointNanos;
      checkpointNanos = System.nanoTime();
      checkpointIndex = getRaftLog().getNextIndex() - 1;
      caughtUpNanos = match >= checkpointIndex ? checkpointNanos : reachedNanos;
    }
  }

  @Override
  public void run() throws InterruptedException {
    followerAppenders.begin(this);
    try {
      sendAll();
    } finally {
      nodeHeartbeats.remove(this);
      followerAppenders.end(this);
    }
  }

  private void sendAll() throws InterruptedException {
    while (isRunning()) {
      long waitMillis = RETRY_DELAY_MILLIS;
      try {
        runOnce();
        waitMillis = waitMillis();
      } catch (IOException | RuntimeException e) {
        retryAfter(e);
      }
      if (wakeSignal.tryAcquire(waitMillis, TimeUnit.MILLISECONDS)) {
        wakeSignal.drainPermits();
      }
    }
  }

  private void runOnce() throws IOException {
    for (Runnable next = deferredTasks.poll(); next != null; next = deferredTasks.poll()) {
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
    if (isRunning() && now - lastWarningNanos >= WARNING_INTERVAL_NANOS) {
      lastWarningNanos = now;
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
    isDelayingAppends = false;
    if (!deferredTasks.isEmpty()) {
      return 0;
    }
    long pause = TimeUnit.NANOSECONDS.toMillis(pausedUntilNanos - System.nanoTime());
    if (pause > 0) {
      return pause + 1;
    }
    long untilHeartbeat = getHeartbeatWaitTimeMs();
    if (untilHeartbeat > 0 && isHeartbeatInFlight) {
      // Ratis would wake halfway, to repeat a failed heartbeat; here the failure wakes the thread.
      untilHeartbeat = Math.max(untilHeartbeat, untilScheduledHeartbeat(untilHeartbeat));
    }
    // The reply to the last heartbeat, or its timeout, wakes the thread.
    long idle =
        untilHeartbeat <= 0 && isHeartbeatInFlight
            ? RETRY_DELAY_MILLIS
            : Math.max(untilHeartbeat, 0);
    if (!hasToAppend() || (untilHeartbeat <= 0 && isHeartbeatInFlight && batchDelayNanos() <= 0)) {
      return idle;
    }
    isDelayingAppends = true;
    long nanos = batchDelayNanos();
    return nanos <= 0 ? 0 : Math.min(idle, TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
  }

  private void send() throws IOException {
    boolean isDelayed = batchDelayNanos() > 0;
    if ((isDelayed || !hasToAppend()) && getHeartbeatWaitTimeMs() > 0) {
      return;
    }
    // Read in this order: a reply clears the unanswered batch before it clears the in-flight flag.
    boolean isHeartbeatOnly = isBatchInFlight;
    Optional<AppendEntriesRequestProto> batchToResend =
        isHeartbeatOnly ? Optional.empty() : unansweredBatch;
    if (batchToResend.isPresent() && (isHeartbeatInFlight || getHeartbeatWaitTimeMs() > 0)) {
      append(batchToResend.get());
      return;
    }
    if (!isHeartbeatOnly && batchToResend.isEmpty()) {
      Optional<TermIndex> snapshot = snapshotToFetch();
      if (snapshot.isPresent()) {
        offerSnapshot(snapshot.get());
        return;
      }
    }
    if (isHeartbeatOnly && isHeartbeatInFlight) {
      return;
    }
    long lastLogIndex = getRaftLog().getNextIndex() - 1;
    AppendEntriesRequestProto request =
        nextRequest(
            isHeartbeatOnly
                || isDelayed
                || batchToResend.isPresent()
                || getHeartbeatWaitTimeMs() <= 0);
    if (!isHeartbeat(request)) {
      AppendEntriesRequestProto batch =
          batcher.prepared(request, lastIndex(request) >= lastLogIndex);
      unansweredBatch = Optional.of(batch);

      append(batch);
    } else if (!isHeartbeatInFlight) {
      isHeartbeatInFlight = true;
      sendRequest(request);
    }
  }

  /** The next entries; a heartbeat if one is wanted, or the log was truncated just now. */
  private AppendEntriesRequestProto nextRequest(boolean isHeartbeat) throws IOException {
    long call = nextCallId.getAndIncrement();
    if (!isHeartbeat) {
      long next = getFollower().getNextIndex();
      Optional<TermIndex> previous = Optional.ofNullable(getPrevious(next));
      List<LogEntryProto> entries = batchReader.from(next);
      if (!entries.isEmpty() && (previous.isPresent() || needsNoPrevious(next))) {
        return getLeaderState()
            .newAppendEntriesRequestProto(getFollower(), entries, previous.orElse(null), call);
      }
    }
    hasCommitsToReport = false;
    return newAppendEntriesRequest(call, true);
  }

  /**
   * Whether the follower accepts entries from this index on without being given the previous entry.
   */
  private boolean needsNoPrevious(long next) {
    return next == RaftLog.LEAST_VALID_LOG_INDEX || next == getFollower().getSnapshotIndex() + 1;
  }

  private void append(AppendEntriesRequestProto batch) {
    isBatchInFlight = true;
    nodeHeartbeats.remove(this);
    batcher.sent();
    sendRequest(batch);
  }

  private void sendRequest(AppendEntriesRequestProto request) {
    if (isHeartbeat(request)) {
      // Only a heartbeat resets the trigger: a batch waits for the follower's disk, which a
      // requested heartbeat must not.
      resetHeartbeatTrigger();
    }
    scheduledHeartbeatMillis =
        isHeartbeat(request)
            ? OptionalLong.of(heartbeatSchedule.nextMillis())
            : OptionalLong.empty();
    long confirmationNumber = leadershipVerifier.lastRequestNumber();
    getFollower().updateLastRpcSendTime(isHeartbeat(request));
    try {
      var unused =
          serverRpc
              .appendEntriesAsync(request)
              .whenComplete(
                  (reply, failure) -> onReply(request, confirmationNumber, reply, failure));
    } catch (RuntimeException e) {
      onReply(request, confirmationNumber, AppendEntriesReplyProto.getDefaultInstance(), e);
      throw e;
    }
  }

  private static boolean isHeartbeat(AppendEntriesRequestProto request) {
    return request.getEntriesCount() == 0;
  }

  /** Handles a reply or a failure. Runs on a link thread, which must not block. */
  private void onReply(
      AppendEntriesRequestProto request,
      long confirmationNumber,
      AppendEntriesReplyProto reply,
      Throwable failure) {
    try {
      if (failure != null || reply.getResult() != AppendResult.SUCCESS) {
        nodeHeartbeats.remove(this);
      }
      if (failure != null) {
        onFailure(failure);
      } else {
        recordResponse();
        if (reply.getResult() != AppendResult.NOT_LEADER) {
          leadershipVerifier.recordAck(
              getFollowerId(), confirmationNumber, getServer().getId(), getServer().getRaftConf());
        }
        handleResult(request, reply);
      }
    } catch (RuntimeException e) {
      log.error("{}: cannot process a reply", this, e);
    } finally {
      if (isHeartbeat(request)) {
        isHeartbeatInFlight = false;
      } else {
        isBatchInFlight = false;
      }
      if (failure != null) {
        wakeUp();
      }
      followerAppenders.wakeAll();
    }
  }

  private void recordResponse() {
    consecutiveFailures.set(0);
    isFailing = false;
    getFollower().updateLastRpcResponseTime();
  }

  private void onFailure(Throwable cause) {
    log.debug("{}: cannot append", this, cause);
    boolean isRejection =
        cause instanceof PeerRefusedException || cause.getCause() instanceof PeerRefusedException;
    pause(
        isRejection
            ? REFUSED_RETRY_DELAY_MILLIS
            : consecutiveFailures.incrementAndGet() > FAST_RETRIES
                ? RETRY_DELAY_MILLIS
                : INITIAL_RETRY_DELAY_MILLIS);
    isFailing = true;
  }

  private void pause(long millis) {
    pausedUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void handleResult(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    switch (reply.getResult()) {
      case SUCCESS -> {
        boolean hasAdvanced = reply.getFollowerCommit() > getFollower().getCommitIndex();
        getLeaderState().onFollowerCommitIndex(getFollower(), reply.getFollowerCommit());
        if (hasAdvanced) {
          followerAppenders.reportCommits();
        }
        if (isHeartbeat(request)) {
          becomeIdleIfCaughtUp(request.getLeaderTerm(), reply.getFollowerCommit());
        } else {
          onBatchAcknowledged(Math.min(reply.getMatchIndex(), lastIndex(request)));
        }
        getLeaderState().onAppendEntriesReply(this, reply);
      }
      case NOT_LEADER -> {
        pause(INITIAL_RETRY_DELAY_MILLIS);
        deferredTasks.add(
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
          unansweredBatch = Optional.empty();
        }
        getFollower().setNextIndex(getNextIndexForInconsistency(first, reply.getNextIndex()));
        getLeaderState().onAppendEntriesReply(this, reply);
      }
      default -> log.error("{}: unknown reply type {}", this, reply.getResult());
    }
  }

  /** After a late reply the next heartbeat is already due, and must not wait for another period. */
  private void becomeIdleIfCaughtUp(long term, long followerCommit) {
    if (isIdleAt(followerCommit)
        && untilScheduledHeartbeat(0) > 0
        && !getLeaderState().isFollowerBootstrapping(getFollower())) {
      nodeHeartbeats.add(
          this,
          new NodeHeartbeat.Group(
              getServer().getMemberId().getGroupId().getUuid(), term, followerCommit));
    }
  }

  /** Records that the last batch is on the follower's disk, up to and including this index. */
  private void onBatchAcknowledged(long last) {
    batcher.acknowledged();
    unansweredBatch = Optional.empty();
    getFollower().updateNextIndex(last + 1);
    if (getFollower().updateMatchIndex(last)) {
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
  }

  private static long lastIndex(AppendEntriesRequestProto batch) {
    return batch.getEntries(batch.getEntriesCount() - 1).getIndex();
  }

  /**
   * Returns the log's first available entry if the follower must fetch a snapshot, because it needs
   * an earlier entry or is new. Ratis' {@code shouldNotifyToInstallSnapshot} would keep notifying a
   * follower whose snapshot ends just before that entry.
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
    boolean lacksPrevious = next == start && !needsNoPrevious(next) && getPrevious(next) == null;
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

  /**
   * Tells the follower to fetch a snapshot, which it does by itself, and handles its progress
   * report.
   */
  private void offerSnapshot(TermIndex firstAvailable) {
    pause(SNAPSHOT_POLL_INTERVAL_MILLIS);
    resetHeartbeatTrigger();
    getFollower().updateLastRpcSendTime(false);
    InstallSnapshotRequestProto request = newInstallSnapshotNotificationRequest(firstAvailable);
    if (request.getLeaderTerm() != leaderTerm) {
      // This replica has just stepped down. The follower would take it for the new term's leader.
      return;
    }
    InstallSnapshotReplyProto reply;
    try {
      reply = serverRpc.installSnapshot(request);
    } catch (IOException e) {
      onFailure(e);
      return;
    }
    recordResponse();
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
        // With no entry to send, the follower may have caught up now; the leader would otherwise
        // notice that only at its own timeout.
        getLeaderState().onFollowerSuccessAppendEntries(follower);
        pausedUntilNanos = System.nanoTime();
      }
      case NOT_LEADER -> onFollowerTerm(reply.getTerm());
      case IN_PROGRESS -> log.debug("{}: the follower is fetching a snapshot", this);
      default -> log.warn("{}: the follower cannot fetch a snapshot: {}", this, reply.getResult());
    }
  }
}
