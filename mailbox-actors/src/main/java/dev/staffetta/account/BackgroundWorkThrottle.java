package dev.staffetta.account;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * Throttles background work by pausing after each unit: for as long as the unit took, and longer,
 * up to a limit, while the CPUs are busy. The work thus uses half a CPU on an idle machine and
 * almost none under full load. Used by one thread.
 */
final class BackgroundWorkThrottle {
  /** Of all processors together, from 0 to 1, by whatever process. */
  private static final double BUSY_CPU_LOAD = 0.7;

  /** How much a quiet moment counts: there are such under any load. */
  private static final double IDLE_SAMPLE_WEIGHT = 0.1;

  private final DoubleSupplier load;
  private final Sleeper rest;
  private final Duration longest;

  /** As the load is; a busy moment counts at once. */
  private double busy;

  /** Waits. */
  @FunctionalInterface
  interface Sleeper {
    void sleep(Duration time) throws InterruptedException;
  }

  /**
   * @param load how busy the processors were since it was last asked, from 0 to 1
   * @param longest rest after one piece of work
   */
  BackgroundWorkThrottle(DoubleSupplier load, Sleeper rest, Duration longest) {
    this.load = load;
    this.rest = rest;
    this.longest = longest;
  }

  /** Looks at this machine, or at what the process may use of it. */
  static BackgroundWorkThrottle ofThisMachine(Sleeper rest, Duration longest) {
    // Java's own interface knows only the load average, which is of the last minute.
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? new BackgroundWorkThrottle(system::getCpuLoad, rest, longest)
        : new BackgroundWorkThrottle(() -> 0, rest, longest);
  }

  void pauseAfter(Duration took) throws InterruptedException {
    // From here on it is others' load.
    var unused = load.getAsDouble();
    Duration rested = Duration.ZERO;
    do {
      rest.sleep(took);
      rested = rested.plus(took);
      double now = load.getAsDouble();
      busy = now > busy ? now : busy + (now - busy) * IDLE_SAMPLE_WEIGHT;
    } while (busy > BUSY_CPU_LOAD && rested.compareTo(longest) < 0);
  }
}
