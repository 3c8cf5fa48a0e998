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
final class Followers {

  /** Longer than it takes to hand a lead over, or to begin cutting a log. */
  private static final long HURRY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final List<LinkAppender> appenders = new CopyOnWriteArrayList<>();
  private volatile long hurriedUntilNanos = System.nanoTime();

  void begin(LinkAppender appender) {
    appenders.add(appender);
  }

  void end(LinkAppender appender) {
    appenders.remove(appender);
    appenders.forEach(LinkAppender::wakeUp);
  }

  /** Who makes a majority with the leader in this one's place, if one may. */
  Optional<LinkAppender> standIn(LinkAppender one) {
    List<LinkAppender> all = List.copyOf(appenders);
    return all.size() == 2 && all.contains(one) && System.nanoTime() - hurriedUntilNanos > 0
        ? Optional.of(all.get(1 - all.indexOf(one)))
        : Optional.empty();
  }

  /** See {@link LinkAppender#isInSync}. */
  boolean isInSync(RaftPeerId follower) {
    return appenders.stream()
        .anyMatch(one -> one.getFollowerId().equals(follower) && one.isInSync());
  }

  /** Has each see whether there is something to send. */
  void lookAgain() {
    appenders.forEach(LinkAppender::notifyLogAppender);
  }

  /** Has each be asked whether this node leads. */
  void beat() {
    appenders.forEach(LinkAppender::triggerHeartbeat);
  }

  /**
   * Lets no entry gather for some seconds.
   *
   * @return completes, on a thread that must not wait, when what had gathered has had its time
   */
  CompletionStage<Void> hurry() {
    hurriedUntilNanos = System.nanoTime() + HURRY_NANOS;
    appenders.forEach(LinkAppender::wakeUp);
    return appenders.size() == 2
        ? new CompletableFuture<Void>()
            .completeOnTimeout(null, Pace.GATHERING.toMillis(), TimeUnit.MILLISECONDS)
        : CompletableFuture.completedStage(null);
  }
}
