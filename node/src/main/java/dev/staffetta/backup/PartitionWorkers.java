package dev.staffetta.backup;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.staffetta.backup.source.Blocking;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Runs a task for each partition on a few threads. The first failure stops the others. */
public final class PartitionWorkers {
  /** At least the three partitions of a new cluster, or the last would run alone. */
  public static final int THREADS = Math.clamp(Runtime.getRuntime().availableProcessors(), 3, 4);

  private static final int MAX_CONCURRENT_REQUESTS = 32;
  private static final int MIN_REQUESTS_PER_THREAD = 8;

  private PartitionWorkers() {}

  /** Like {@link #map}, on more threads, for short tasks that mostly wait for the destination. */
  public static <S, T> List<T> request(List<S> items, Function<S, T> task) {
    int threads = Math.min(MAX_CONCURRENT_REQUESTS, 1 + items.size() / MIN_REQUESTS_PER_THREAD);
    return map(threads, items.size(), i -> task.apply(items.get(i)));
  }

  /** Returns the results in partition order, when no task is running any more. */
  public static <T> List<T> map(int partitions, IntFunction<T> task) {
    return map(THREADS, partitions, task);
  }

  private static <T> List<T> map(int threadCount, int partitions, IntFunction<T> task) {
    ExecutorService threads =
        Executors.newFixedThreadPool(
            threadCount,
            new ThreadFactoryBuilder().setDaemon(true).setNameFormat("backup-%d").build());
    try {
      ExecutorCompletionService<T> finished = new ExecutorCompletionService<>(threads);
      List<Future<T>> results =
          IntStream.range(0, partitions)
              .mapToObj(p -> finished.submit(() -> task.apply(p)))
              .toList();
      for (int i = 0; i < partitions; i++) {
        finished.take().get();
      }
      return results.stream().map(Futures::getUnchecked).toList();
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(e.getCause());
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      throw Blocking.interrupted(e);
    } finally {
      threads.shutdownNow();
      Uninterruptibles.awaitTerminationUninterruptibly(threads);
    }
  }

  /** Like {@link #map}, for tasks without a result. */
  public static void run(int partitions, IntConsumer task) {
    map(
        partitions,
        partition -> {
          task.accept(partition);
          return partition;
        });
  }
}
