package dev.staffetta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final CompletableFuture<Throwable> uncaught = new CompletableFuture<>();
  private final ForkJoinPool pool =
      new FairExecutor.Pool(
          owner -> {
            ForkJoinWorkerThread thread =
                ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(owner);
            thread.setUncaughtExceptionHandler((_, failure) -> uncaught.complete(failure));
            return thread;
          });

  @AfterEach
  void stop() {
    pool.shutdownNow();
  }

  @Test
  void aChainOfTasksStartsNoSecondThread() {
    CompletableFuture<Integer> threads = new CompletableFuture<>();

    pool.execute(() -> chain(1_000, () -> threads.complete(pool.getPoolSize())));

    assertThat(threads).succeedsWithin(TIMEOUT).isEqualTo(1);
  }

  @Test
  void twoTasksOfOneTaskRunSideBySide() {
    CountDownLatch started = new CountDownLatch(2);
    CountDownLatch met = new CountDownLatch(2);
    Runnable meet =
        () -> {
          started.countDown();
          if (Uninterruptibles.awaitUninterruptibly(started, TIMEOUT)) {
            met.countDown();
          }
        };

    pool.execute(
        () -> {
          pool.execute(meet);
          pool.execute(meet);
        });

    assertThat(Uninterruptibles.awaitUninterruptibly(met, TIMEOUT)).isTrue();
  }

  @Test
  void endlessChainsDoNotKeepOutOtherThreadsTasks() {
    CompletableFuture<Void> outside = new CompletableFuture<>();
    CountDownLatch running = new CountDownLatch(pool.getParallelism());
    for (int i = 0; i < pool.getParallelism(); i++) {
      pool.execute(
          () -> {
            running.countDown();
            assertThat(Uninterruptibles.awaitUninterruptibly(running, TIMEOUT)).isTrue();
            repeatUntil(outside);
          });
    }
    assertThat(Uninterruptibles.awaitUninterruptibly(running, TIMEOUT)).isTrue();

    pool.execute(() -> outside.complete(null));

    assertThat(outside).succeedsWithin(TIMEOUT);
  }

  @Test
  void aTasksErrorReachesTheThreadsHandler() {
    Error error = new OutOfMemoryError("of this test");

    pool.execute(
        () ->
            chain(
                1,
                () -> {
                  throw error;
                }));

    assertThat(uncaught).succeedsWithin(TIMEOUT).isSameAs(error);
  }

  private void chain(int length, Runnable last) {
    pool.execute(length == 1 ? last : () -> chain(length - 1, last));
  }

  private void repeatUntil(CompletableFuture<?> end) {
    if (!end.isDone() && !pool.isShutdown()) {
      pool.execute(() -> repeatUntil(end));
    }
  }
}
