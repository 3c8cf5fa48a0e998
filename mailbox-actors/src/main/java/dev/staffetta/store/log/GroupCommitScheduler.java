package dev.staffetta.store.log;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when a node's partitions submit their next log entries: immediately, or in rounds while
 * there are many writers and the CPUs are busy anyway. Otherwise Raft's threads process each write
 * as it arrives, taking CPU time from the writers that would have added the next.
 *
 * <p>A round starts when half of the recent concurrent writers have arrived: the other half keeps
 * the CPUs busy meanwhile, and a single writer never waits. It starts after {@link
 * #MAX_ROUND_DELAY} in any case, so that no partition waits for another. Thread-safe.
 */
public final class GroupCommitScheduler implements Executor {

  static final Duration MAX_ROUND_DELAY = Duration.ofMillis(25);

  /** How often it is decided anew whether there are rounds. */
  static final Duration LOAD_CHECK_INTERVAL = Duration.ofMillis(250);

  /** Of all processors together, from 0 to 1, by whatever process. */
  private static final double BUSY_CPU_LOAD = 0.93;

  /** Fewer writers have little to share. */
  private static final int MIN_WRITERS = 3;

  private final Executor thread;
  private final Executor atLatest;
  private final DoubleSupplier load;
  private final LongSupplier nanos;

  /** What goes with the next round. Guarded by this, as are all below. */
  private List<Runnable> held = new ArrayList<>();

  /** Writes that came since the last round. */
  private int came;

  /** So many make a round. */
  private int enough = 1;

  /** Writes without an answer, and the most that there were since the last look. */
  private int open;

  private int mostOpen;
  private long lookedNanos;

  /**
   * @param atLatest runs on the thread, after {@link #MAX_ROUND_DELAY}
   * @param load how busy the processors were since it was last asked, from 0 to 1; may block
   */
  GroupCommitScheduler(
      Executor thread, Executor atLatest, DoubleSupplier load, LongSupplier nanos) {
    this.thread = thread;
    this.atLatest = atLatest;
    this.load = load;
    this.nanos = nanos;
    this.lookedNanos = nanos.getAsLong();
  }

  /**
   * By the load of this machine, or of what the process may use of it.
   *
   * @param thread where entries are made, a task at a time
   */
  public static GroupCommitScheduler on(Executor thread) {
    return new GroupCommitScheduler(
        thread,
        CompletableFuture.delayedExecutor(
            MAX_ROUND_DELAY.toMillis(), TimeUnit.MILLISECONDS, thread),
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
            ? system::getCpuLoad
            : () -> 0,
        System::nanoTime);
  }

  /** At once, on the thread where entries are made. */
  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }

  /** Has an entry sent with the next round. */
  void withNextRound(Runnable send) {
    List<Runnable> round;
    boolean isFirst;
    synchronized (this) {
      round = held;
      isFirst = round.isEmpty();
      round.add(send);
    }
    if (!sendIfEnough() && isFirst) {
      atLatest.execute(() -> sendLate(round));
    }
  }

  /** A write waits for an entry, which is on its way or goes with the next round. */
  void onWriteQueued() {
    long now = nanos.getAsLong();
    int writers = 0;
    synchronized (this) {
      came++;
      mostOpen = Math.max(mostOpen, ++open);
      if (now - lookedNanos >= LOAD_CHECK_INTERVAL.toNanos()) {
        // After a pause, what was before it says nothing.
        writers = now - lookedNanos < 2 * LOAD_CHECK_INTERVAL.toNanos() ? mostOpen : open;
        enough = writers < MIN_WRITERS ? 1 : enough;
        mostOpen = open;
        lookedNanos = now;
      }
    }
    if (writers >= MIN_WRITERS) {
      int half = (writers + 1) / 2;
      thread.execute(() -> want(load.getAsDouble() >= BUSY_CPU_LOAD ? half : 1));
    }
    var unused = sendIfEnough();
  }

  /** One that came has its answer. */
  synchronized void onWriteCompleted() {
    open--;
  }

  private synchronized void want(int writes) {
    enough = writes;
  }

  private boolean sendIfEnough() {
    List<Runnable> round;
    synchronized (this) {
      if (held.isEmpty() || (came < enough && enough > 1)) {
        return false;
      }
      round = takeRound();
    }
    thread.execute(() -> round.forEach(Runnable::run));
    return true;
  }

  @SuppressWarnings("ReferenceEquality") // The very list: else that round has gone.
  private void sendLate(List<Runnable> round) {
    List<Runnable> late;
    synchronized (this) {
      late = held == round ? takeRound() : List.of();
    }
    late.forEach(Runnable::run);
  }

  private List<Runnable> takeRound() {
    List<Runnable> round = held;
    held = new ArrayList<>();
    came = 0;
    return round;
  }
}
