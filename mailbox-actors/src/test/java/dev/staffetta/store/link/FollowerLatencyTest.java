package dev.staffetta.store.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FollowerLatencyTest {
  private static final long MS = Duration.ofMillis(1).toNanos();
  private static final long TIMEOUT = FollowerLatency.SLOW_FOLLOWER_THRESHOLD.toNanos();

  private final FollowerLatency quick = FollowerLatency.at(0).sent(0).acknowledged(MS);
  private final FollowerLatency slow = FollowerLatency.at(0).sent(0).acknowledged(9 * MS);

  @Test
  void onlyTheSlowerOfTwoCaughtUpFollowersIsBatched() {
    assertThat(slow.delayNanos(quick, true, 10 * MS)).isPositive();
    assertThat(quick.delayNanos(slow, true, 10 * MS)).isZero();
    assertThat(quick.delayNanos(quick, true, 10 * MS)).as("neither waits for the other").isZero();
  }

  @Test
  void aLaggingFollowerIsBatchedThoughItWasFaster() {
    assertThat(quick.delayNanos(slow, false, 10 * MS)).isPositive();
  }

  @Test
  void aNearFollowerThatFellBehindIsNotBatchedInFavourOfADistantOne() {
    FollowerLatency near = quick;
    FollowerLatency distant = quick;
    for (int i = 0; i < 20; i++) {
      near = near.sent(0).acknowledged(3 * MS);
      distant = distant.sent(0).acknowledged(43 * MS);
    }

    assertThat(near.delayNanos(distant, false, 45 * MS)).isZero();
    assertThat(distant.delayNanos(near, false, 45 * MS)).isPositive();
  }

  @Test
  void batchingDelayEndsWhenTheFasterFollowerTimesOut() {
    FollowerLatency awaited = quick.sent(10 * MS);

    assertThat(slow.delayNanos(awaited, false, 11 * MS)).isEqualTo(TIMEOUT - MS);
    assertThat(slow.delayNanos(awaited, false, 10 * MS + TIMEOUT)).isZero();
  }

  @Test
  void batchingDelayLastsOneTimeoutWhileTheFasterFollowerIsIdle() {
    assertThat(slow.delayNanos(quick, false, 10 * MS)).isEqualTo(TIMEOUT);
  }

  @Test
  void aWriteAfterAPauseGoesToBothAtOnce() {
    assertThat(slow.delayNanos(quick, true, FollowerLatency.MAX_BATCH_DELAY.toNanos()))
        .isNotPositive();
    assertThat(FollowerLatency.at(7).delayNanos(quick, false, 7)).isNotPositive();
  }
}
