package dev.staffetta.backup.shipping;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.staffetta.backup.storage.ObjectStorage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The shipper's threads. Each kind of work has its own, so that slow work holds up only its like.
 * Their number bounds the memory that shipping takes.
 *
 * <p>They are never interrupted, since that would close the volume that one is reading. Their tasks
 * ask {@link #isStopping} instead.
 */
final class ShippingThreads implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

  /** A thread may hold about 16 MiB, so a small heap has fewer. */
  private static final int POOL_SIZE =
      Ints.constrainToRange(Ints.saturatedCast(Runtime.getRuntime().maxMemory() >> 27), 2, 4);

  private final ScheduledThreadPoolExecutor rounds =
      new ScheduledThreadPoolExecutor(1, named("shipper"));
  private final ExecutorService captures = pool("shipper-capture-%d", POOL_SIZE);
  private final ExecutorService uploads = pool("shipper-upload-%d", POOL_SIZE);
  private final ExecutorService rescans = pool("shipper-rescan-%d", POOL_SIZE - 1);
  private final ExecutorService requests = pool("shipper-request-%d", 8);

  /** Begins the rounds. */
  ScheduledExecutorService rounds() {
    return rounds;
  }

  /** Reads changes from the replicas. */
  Executor captures() {
    return captures;
  }

  /** Reads a long backlog, and writes the changes of a single partition. */
  Executor uploads() {
    return uploads;
  }

  Executor rescans() {
    return rescans;
  }

  /**
   * Runs a round's requests to the destination, and fails if they take too long. A write that
   * stalls cannot be aborted, so its thread is left behind; a late shipment does no harm.
   */
  <T> CompletableFuture<T> request(ObjectStorage storage, Duration timeout, Supplier<T> call) {
    CompletableFuture<T> result = CompletableFuture.supplyAsync(call, requests);
    return result
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    failure instanceof TimeoutException ? storage.timedOut(timeout) : failure));
  }

  boolean isStopping() {
    return rounds.isShutdown();
  }

  /** Waits briefly for the tasks that read the store, but not for a destination that hangs. */
  @Override
  public void close() {
    rounds.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    List<ExecutorService> all = List.of(rounds, captures, rescans, uploads, requests);
    all.forEach(ExecutorService::shutdown);
    long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
    for (ExecutorService pool : all) {
      var unused =
          Uninterruptibles.awaitTerminationUninterruptibly(
              pool, deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private static ExecutorService pool(String name, int size) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            size, size, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), named(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  private static ThreadFactory named(String name) {
    return new ThreadFactoryBuilder().setDaemon(true).setNameFormat(name).build();
  }
}
