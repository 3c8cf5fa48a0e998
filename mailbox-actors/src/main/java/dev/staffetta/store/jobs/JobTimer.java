package dev.staffetta.store.jobs;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;

/** Repeats tasks. It follows the monotonic clock; a test fires it by hand. */
@FunctionalInterface
public interface JobTimer {
  /** Runs a task after each pause of this length, until the timer ends. A failure is logged. */
  void every(Duration interval, Runnable task);

  /** A timer that ends with the actor system. Its tasks run on a dispatcher and must not block. */
  static JobTimer of(ActorSystem<?> system) {
    return (interval, task) ->
        system
            .scheduler()
            .scheduleWithFixedDelay(
                interval, interval, new RepeatedTask(task), system.executionContext());
  }
}
