package dev.staffetta.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.api.RecentRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BarrierCacheTest {
  private final List<CompletableFuture<Void>> barriers = new ArrayList<>();
  private final AtomicLong now = new AtomicLong();

  private BarrierCache cache(boolean isLeader) {
    return new BarrierCache(
        () -> {
          barriers.add(new CompletableFuture<>());
          return barriers.get(barriers.size() - 1);
        },
        isLeader,
        now::get);
  }

  @Test
  void aLeaderNeedsOneBarrierThatPassesInItsTerm() {
    BarrierCache cache = cache(true);
    CompletionStage<Void> refused = cache.oncePerTerm();
    barriers.get(0).completeExceptionally(new IllegalStateException("no quorum"));
    assertThat(refused).isCompletedExceptionally();

    List<CompletionStage<Void>> waiting = List.of(cache.oncePerTerm(), cache.oncePerTerm());
    assertThat(waiting).allSatisfy(stage -> assertThat(stage).isNotDone());
    barriers.get(1).complete(null);
    now.addAndGet(Duration.ofDays(1).toNanos());

    assertThat(waiting).allSatisfy(stage -> assertThat(stage).isCompleted());
    assertThat(cache.oncePerTerm()).isCompleted();
    assertThat(barriers).hasSize(2);
  }

  @Test
  void aFollowerNeedsABarrierEachTime() {
    BarrierCache cache = cache(false);
    assertThat(cache.recent()).isEmpty();
    barriers.get(0).complete(null);

    assertThat(cache.oncePerTerm()).isNotDone();
  }

  @Test
  void aReplicaIsRecentForTwoSecondsFromTheRequestOfABarrier() {
    BarrierCache cache = cache(false);
    assertThat(cache.recent()).isEmpty();
    now.set(Duration.ofMillis(900).toNanos());
    barriers.get(0).complete(null);
    assertThat(cache.recent()).hasValue(0);
    assertThat(barriers).hasSize(1);

    now.set(RecentRead.MAX_AGE.toNanos() - 1);
    assertThat(cache.recent()).hasValue(0);
    now.incrementAndGet();
    assertThat(cache.recent()).as("cut off from the leader").isEmpty();
    assertThat(barriers).hasSize(2);
  }
}
