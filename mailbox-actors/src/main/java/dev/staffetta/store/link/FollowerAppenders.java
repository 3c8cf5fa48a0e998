package dev.staffetta.store.link;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The log appenders of the followers to which this node replicates a partition; empty while it is
 * not the leader.
 */
final class FollowerAppenders {

  /** Longer than it takes to hand a lead over, or to begin cutting a log. */
  private static final long BATCHING_SUSPENSION_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final List<LinkLogAppender> appenders = new CopyOnWriteArrayList<>();
  private volatile long hurriedUntilNanos = System.nanoTime();

  void begin(LinkLogAppender appender) {
    appenders.add(appender);
  }

  void end(LinkLogAppender appender) {
    appenders.remove(appender);
    appenders.forEach(LinkLogAppender::wakeUp);
  }

  /** Who makes a majority with the leader in this one's place, if one may. */
  Optional<LinkLogAppender> quorumSubstitute(LinkLogAppender one) {
    List<LinkLogAppender> all = List.copyOf(appenders);
    return all.size() == 2 && all.contains(one) && System.nanoTime() - hurriedUntilNanos > 0
        ? Optional.of(all.get(1 - all.indexOf(one)))
        : Optional.empty();
  }

  /** See {@link LinkLogAppender#isInSync}. */
  boolean isInSync(RaftPeerId follower) {
    return appenders.stream()
        .anyMatch(one -> one.getFollowerId().equals(follower) && one.isInSync());
  }

  /** Has each see whether there is something to send. */
  void wakeAll() {
    appenders.forEach(LinkLogAppender::notifyLogAppender);
  }

  /** Has each be asked whether this node leads. */
  void sendHeartbeats() {
    appenders.forEach(LinkLogAppender::triggerHeartbeat);
  }

  /**
   * Lets no entry gather for some seconds.
   *
   * @return completes, on a thread that must not wait, when what had gathered has had its time
   */
  CompletionStage<Void> suspendBatching() {
    hurriedUntilNanos = System.nanoTime() + BATCHING_SUSPENSION_NANOS;
    appenders.forEach(LinkLogAppender::wakeUp);
    return appenders.size() == 2
        ? new CompletableFuture<Void>()
            .completeOnTimeout(
                null, FollowerLatency.MAX_BATCH_DELAY.toMillis(), TimeUnit.MILLISECONDS)
        : CompletableFuture.completedStage(null);
  }
}
