package dev.staffetta.node;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops what has been started, in reverse order and within one deadline. A step that fails or times
 * out is reported and the next one runs, so that nothing that hangs can block the shutdown.
 *
 * <p>Used by one thread at a time.
 */
final class ShutdownSteps {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownSteps.class);

  /** The time that a step still gets after the deadline has passed. */
  private static final Duration MIN_STEP_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The time that a closing step still gets after the deadline; otherwise files are left as after a
   * kill.
   */
  private static final Duration MIN_CLOSE_TIMEOUT = Duration.ofSeconds(15);

  private final Duration minCloseTimeout;
  private final Deque<Step> steps = new ArrayDeque<>();

  /** An asynchronous stop action. */
  interface Stop {
    /**
     * Begins the stop.
     *
     * @param remaining the time remaining until the deadline
     */
    CompletionStage<?> within(Duration remaining) throws Exception;
  }

  /** A blocking close action. */
  interface Close {
    void close() throws Exception;
  }

  private record Step(String name, Stop stop, Duration minTimeout, boolean isClosing) {}

  ShutdownSteps() {
    this(MIN_CLOSE_TIMEOUT);
  }

  /** Creates the steps with a custom minimum timeout for closing. */
  ShutdownSteps(Duration minCloseTimeout) {
    this.minCloseTimeout = minCloseTimeout;
  }

  /** Adds a stop action, which runs before those added earlier. */
  void add(String name, Stop stop) {
    steps.push(new Step(name, stop, MIN_STEP_TIMEOUT, false));
  }

  /**
   * Adds a resource that normally closes at once; it is closed on a thread of its own, in case it
   * hangs.
   */
  void addClosing(String name, Close close) {
    steps.push(new Step(name, remaining -> closeAsync(name, close), minCloseTimeout, true));
  }

  private static CompletionStage<?> closeAsync(String name, Close close) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                close.close();
                closed.complete(null);
              } catch (Exception e) {
                closed.completeExceptionally(e);
              }
            },
            threadName(name));
    thread.setDaemon(true);
    thread.start();
    return closed;
  }

  private static String threadName(String name) {
    return "close " + name;
  }

  private static Throwable stackTraceOfHungStep(String name) {
    Throwable trace = new TimeoutException(threadName(name));
    Thread.getAllStackTraces()
        .forEach(
            (thread, stack) -> {
              if (thread.getName().equals(threadName(name))) {
                trace.setStackTrace(stack);
              }
            });
    return trace;
  }

  /**
   * Runs all steps.
   *
   * @return the names of the resources that did not close, and may still hold files and ports
   */
  List<String> run(Duration deadline) {
    long end = System.nanoTime() + deadline.toNanos();
    List<String> unclosed = new ArrayList<>();
    while (!steps.isEmpty()) {
      Step step = steps.pop();
      long remaining = Math.max(0, end - System.nanoTime());
      try {
        step.stop()
            .within(Duration.ofNanos(remaining))
            .toCompletableFuture()
            .get(Math.max(remaining, step.minTimeout().toNanos()), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        LOG.warn("{}: not stopped within the deadline", step.name());
        if (step.isClosing()) {
          unclosed.add(step.name());
          LOG.warn(
              "{}: stack trace of the hung step", step.name(), stackTraceOfHungStep(step.name()));
        }
      } catch (ExecutionException e) {
        LOG.warn("{}: did not stop cleanly", step.name(), e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return unclosed;
      } catch (Exception e) {
        LOG.warn("{}: did not stop cleanly", step.name(), e);
      }
    }
    return unclosed;
  }
}
