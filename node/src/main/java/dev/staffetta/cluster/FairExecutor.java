package dev.staffetta.cluster;

import com.typesafe.config.Config;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.MonitorableThreadFactory;

/**
 * A fork-join pool with a thread for each CPU, in which work from other threads gets its turn.
 *
 * <p>In the JDK's pool, a thread looks for such work only when its own queue is empty. Busy actors
 * would so keep out sockets, timers and the store's replies.
 *
 * <p>A task usually hands its work to one other task, and ends. That one then runs on the same
 * thread, because waking another costs more than most tasks do. A task must therefore not block
 * until its successor has run. Pekko creates this class by its name.
 */
public final class FairExecutor extends ExecutorServiceConfigurator {
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  public FairExecutor(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    MonitorableThreadFactory named = (MonitorableThreadFactory) threads;
    return () -> new Pool(named.withName(named.name() + "-" + id));
  }

  static final class Pool extends ForkJoinPool {
    private volatile long lastPollNanos = System.nanoTime();

    Pool(ForkJoinWorkerThreadFactory threads) {
      super(Math.max(2, Runtime.getRuntime().availableProcessors()), threads, null, true);
    }

    @Override
    public void execute(Runnable task) {
      if (ForkJoinTask.getPool() != this) {
        super.execute(task);
        return;
      }
      if (System.nanoTime() - lastPollNanos > POLL_INTERVAL_NANOS) {
        lastPollNanos = System.nanoTime();
        for (ForkJoinTask<?> next = pollSubmission(); next != null; next = pollSubmission()) {
          queueOnThisThread(next);
        }
      }
      queueOnThisThread(
          task instanceof ForkJoinTask<?> actor
              ? actor
              : ForkJoinTask.adapt(() -> runReporting(task)));
    }

    private void queueOnThisThread(ForkJoinTask<?> task) {
      boolean isSecond = ForkJoinTask.getQueuedTaskCount() == 1;
      var _ = lazySubmit(task);
      if (isSecond && getActiveThreadCount() < getParallelism()) {
        // Wakes a thread, which then finds this one's queue, and wakes further ones as needed.
        try {
          var _ = externalSubmit(ForkJoinTask.adapt(() -> {}));
        } catch (RejectedExecutionException _) {
          // The pool is shutting down, and this thread still runs its own queue.
        }
      }
    }

    /** An adapted task would keep its failure to itself, and Pekko must see a fatal one. */
    private static void runReporting(Runnable task) {
      try {
        task.run();
      } catch (Throwable failure) {
        Thread.currentThread()
            .getUncaughtExceptionHandler()
            .uncaughtException(Thread.currentThread(), failure);
      }
    }
  }
}
