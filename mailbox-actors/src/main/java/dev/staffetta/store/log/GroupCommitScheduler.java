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
public final class GroupCommitScheduler {

  static final Duration MAX_ROUND_DELAY = Duration.ofMillis(25);

  /** How often the scheduler decides whether to use rounds. */
  static final Duration LOAD_CHECK_INTERVAL = Duration.ofMillis(250);

  /** The system-wide CPU load, from 0 to 1, at which the CPUs count as busy. */
  private static final double BUSY_CPU_LOAD = 0.93;

  /** With fewer concurrent writers, rounds gain little. */
  private static final int MIN_WRITERS = 3;

  private final Executor executor;
  private final Executor delayedExecutor;
  private final DoubleSupplier cpuLoad;
  private final LongSupplier nanoTime;

  /** The sends that wait for the next round. Guarded by this, as are all fields below. */
  private List<Runnable> nextRound = new ArrayList<>();

  /** The number of writes queued since the last round. */
  private int writesSinceLastRound;

  /** The number of writes that starts a round. */
  private int writesPerRound = 1;

  /** The number of uncompleted writes. */
  private int pendingWrites;

  private int peakPendingWrites;
  private long lastLoadCheckNanos;

  /**
   * Creates a scheduler.
   *
   * @param delayedExecutor runs a task after {@link #MAX_ROUND_DELAY}
   * @param cpuLoad the CPU load since the last call, from 0 to 1; may block
   */
  GroupCommitScheduler(
      Executor executor, Executor delayedExecutor, DoubleSupplier cpuLoad, LongSupplier nanoTime) {
    this.executor = executor;
    this.delayedExecutor = delayedExecutor;
    this.cpuLoad = cpuLoad;
    this.nanoTime = nanoTime;
    this.lastLoadCheckNanos = nanoTime.getAsLong();
  }

  /**
   * Creates a scheduler that follows the CPU load of this machine, or of the process's share of it.
   *
   * @param executor samples the CPU load, and starts overdue rounds
   */
  public static GroupCommitScheduler on(Executor executor) {
    return new GroupCommitScheduler(
        executor,
        CompletableFuture.delayedExecutor(
            MAX_ROUND_DELAY.toMillis(), TimeUnit.MILLISECONDS, executor),
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
            ? system::getCpuLoad
            : () -> 0,
        System::nanoTime);
  }

  /**
   * Schedules an entry to be sent with the next round.
   *
   * @param send runs on any thread, and only hands the work to the partition's own
   */
  void withNextRound(Runnable send) {
    List<Runnable> round;
    boolean isFirst;
    synchronized (this) {
      round = nextRound;
      isFirst = round.isEmpty();
      round.add(send);
    }
    if (!sendIfEnough() && isFirst) {
      delayedExecutor.execute(() -> sendLate(round));
    }
  }

  /**
   * Records a queued write, which waits for an entry that is in flight or goes with the next round.
   */
  void onWriteQueued() {
    long now = nanoTime.getAsLong();
    int writers = 0;
    synchronized (this) {
      writesSinceLastRound++;
      peakPendingWrites = Math.max(peakPendingWrites, ++pendingWrites);
      if (now - lastLoadCheckNanos >= LOAD_CHECK_INTERVAL.toNanos()) {
        // After an idle period, the earlier peak is meaningless.
        writers =
            now - lastLoadCheckNanos < 2 * LOAD_CHECK_INTERVAL.toNanos()
                ? peakPendingWrites
                : pendingWrites;
        writesPerRound = writers < MIN_WRITERS ? 1 : writesPerRound;
        peakPendingWrites = pendingWrites;
        lastLoadCheckNanos = now;
      }
    }
    if (writers >= MIN_WRITERS) {
      int half = (writers + 1) / 2;
      executor.execute(() -> setWritesPerRound(cpuLoad.getAsDouble() >= BUSY_CPU_LOAD ? half : 1));
    }
    var unused = sendIfEnough();
  }

  /** Records that a queued write has completed. */
  synchronized void onWriteCompleted() {
    pendingWrites--;
  }

  private synchronized void setWritesPerRound(int writes) {
    writesPerRound = writes;
  }

  private boolean sendIfEnough() {
    List<Runnable> round;
    synchronized (this) {
      if (nextRound.isEmpty() || (writesSinceLastRound < writesPerRound && writesPerRound > 1)) {
        return false;
      }
      round = takeRound();
    }
    round.forEach(Runnable::run);
    return true;
  }

  @SuppressWarnings(
      "ReferenceEquality") // Compares by identity: a different list means that this round has
  // already been sent.
  private void sendLate(List<Runnable> round) {
    List<Runnable> late;
    synchronized (this) {
      late = nextRound == round ? takeRound() : List.of();
    }
    late.forEach(Runnable::run);
  }

  private List<Runnable> takeRound() {
    List<Runnable> round = nextRound;
    nextRound = new ArrayList<>();
    writesSinceLastRound = 0;
    return round;
  }
}
