package dev.staffetta.backup.restore;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.staffetta.backup.source.Blocking;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs independent steps of a restore a few at a time, so that their round trips overlap. */
final class ConcurrentSteps {
  /** As many connections as HttpURLConnection keeps alive. */
  private static final int THREADS = 5;

  private ConcurrentSteps() {}

  /**
   * Blocks until all steps have run. After a failure it starts no more, and throws once the running
   * ones have ended.
   */
  static void run(List<Runnable> steps) {
    Queue<Runnable> waiting = new ConcurrentLinkedQueue<>(steps);
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      for (Future<Object> worker :
          threads.invokeAll(
              Collections.nCopies(
                  Math.min(THREADS, steps.size()), Executors.callable(() -> drain(waiting))))) {
        worker.get();
      }
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(e.getCause());
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      throw Blocking.interrupted(e);
    } finally {
      waiting.clear();
      threads.shutdown();
      Uninterruptibles.awaitTerminationUninterruptibly(threads);
    }
  }

  private static void drain(Queue<Runnable> waiting) {
    try {
      for (Runnable step = waiting.poll(); step != null; step = waiting.poll()) {
        step.run();
      }
    } finally {
      waiting.clear();
    }
  }
}
