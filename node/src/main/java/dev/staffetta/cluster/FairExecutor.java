package dev.staffetta.cluster;

import com.typesafe.config.Config;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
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
 * would so keep out sockets, timers and the store's replies. Pekko creates this class by its name.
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

  private static final class Pool extends ForkJoinPool {
    private volatile long lastPollNanos = System.nanoTime();

    Pool(ForkJoinWorkerThreadFactory threads) {
      super(Math.max(2, Runtime.getRuntime().availableProcessors()), threads, null, true);
    }

    @Override
    public void execute(Runnable task) {
      if (ForkJoinTask.getPool() == this
          && System.nanoTime() - lastPollNanos > POLL_INTERVAL_NANOS) {
        lastPollNanos = System.nanoTime();
        for (ForkJoinTask<?> next = pollSubmission(); next != null; next = pollSubmission()) {
          super.execute(next);
        }
      }
      super.execute(task);
    }
  }
}
