package dev.staffetta.store.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class LeaderJobTest {
  private final MemoryPartitions store = new MemoryPartitions();
  private final List<Integer> started = new ArrayList<>();
  private final Map<Integer, CompletableFuture<Void>> running = new HashMap<>();
  private final LeaderJob job = new LeaderJob(Job.EXPIRY, Level.DEBUG, store, this::work);

  @Test
  void theTimerStartsTheWorkOnTheLedPartitions() {
    Map<Duration, Runnable> timer = new HashMap<>();
    job.start(timer::put, Duration.ofHours(1));
    assertThat(started).isEmpty();
    timer.get(Duration.ofHours(1)).run();
    assertThat(started).containsExactly(0, 2);
  }

  @Test
  void noRoundBeginsWhileTheJobIsPaused() {
    store.paused.add(Job.EXPIRY);
    job.runInParallel();
    assertThat(started).isEmpty();
    store.paused.clear();
    store.paused.add(Job.WEBHOOKS);
    job.runInParallel();
    assertThat(started).containsExactly(0, 2);
  }

  @Test
  void aBusyPartitionIsSkippedAndHoldsUpNoOther() {
    job.runInParallel();
    running.get(2).complete(null);
    job.runInParallel();
    assertThat(started).containsExactly(0, 2, 2);
  }

  @Test
  void theNextRoundFollowsALeaderChangeAndASplit() {
    job.runInParallel();
    running.values().forEach(work -> work.complete(null));
    started.clear();
    store.count = 4;
    store.led.remove(0);
    store.led.addAll(List.of(1, 3));
    job.runInParallel();
    assertThat(started).containsExactly(1, 2, 3);
  }

  @Test
  void aFailureCostsOnlyItsPartitionAndIsRetried() {
    CompletionStage<?> round = job.runSequentially();
    running.get(0).completeExceptionally(new IllegalStateException("broken"));
    running.get(2).complete(null);
    assertThat(round).isCompleted();
    job.runSequentially();
    assertThat(started).containsExactly(0, 2, 0);
  }

  @Test
  void workThatThrowsIsRetried() {
    LeaderJob throwing =
        new LeaderJob(
            Job.EXPIRY,
            Level.DEBUG,
            store,
            partition -> {
              started.add(partition);
              throw new IllegalStateException("broken");
            });
    assertThat(throwing.runInParallel()).isCompleted();
    assertThat(throwing.runInParallel()).isCompleted();
    assertThat(started).containsExactly(0, 2, 0, 2);
  }

  @Test
  void sequentialRoundsWorkOnOnePartitionAtATime() {
    job.runSequentially();
    job.runSequentially();
    assertThat(started).containsExactly(0);
    running.get(0).complete(null);
    assertThat(started).containsExactly(0, 2);
  }

  @Test
  void aPartitionLostDuringASequentialRoundIsSkipped() {
    CompletionStage<?> round = job.runSequentially();
    store.led.remove(2);
    running.get(0).complete(null);
    assertThat(round).isCompleted();
    assertThat(started).containsExactly(0);
  }

  private CompletionStage<Void> work(int partition) {
    started.add(partition);
    running.put(partition, new CompletableFuture<>());
    return running.get(partition);
  }
}
