package dev.staffetta.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Runs numbered tasks on several threads. */
public final class Parallel {
  public interface Task<T> {
    T run(int number) throws Exception;
  }

  public interface Action {
    void run(int number) throws Exception;
  }

  private Parallel() {}

  /**
   * Runs the action for each number below {@code count} on a few threads, and stops at the first
   * failure.
   */
  public static void forEach(int count, int threads, Action action)
      throws IOException, InterruptedException {
    AtomicInteger next = new AtomicInteger();
    try {
      run(
          Math.max(1, Math.min(count, threads)),
          thread -> {
            try {
              for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                action.run(i);
              }
              return thread;
            } finally {
              next.set(count);
            }
          });
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }

  /** Gives each task a thread, waits for all, and returns their results in order. */
  public static <T> List<T> run(int count, Task<T> task)
      throws InterruptedException, ExecutionException {
    ExecutorService threads = Executors.newFixedThreadPool(count);
    try {
      List<Callable<T>> tasks =
          IntStream.range(0, count).<Callable<T>>mapToObj(i -> () -> task.run(i)).toList();
      List<T> results = new ArrayList<>();
      for (Future<T> one : threads.invokeAll(tasks)) {
        results.add(one.get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }
}
