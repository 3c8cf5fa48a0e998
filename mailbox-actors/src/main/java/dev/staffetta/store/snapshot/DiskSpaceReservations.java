package dev.staffetta.store.snapshot;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.disk.DiskSpaceMonitor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides whether incoming partitions fit on this node's disk, in addition to those already being
 * transferred. Thread-safe.
 */
public final class DiskSpaceReservations {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  private final LongSupplier freeBytes;
  private final long keptFree;
  private final double factor;
  private final Duration pause;

  /** What is still to come, by who receives it; guarded by this. */
  private final Map<Object, Long> awaited = new HashMap<>();

  /**
   * On the disk of a node.
   *
   * @param freeBytes looks how many there are
   */
  public DiskSpaceReservations(StoreSettings settings, LongSupplier freeBytes) {
    this(
        freeBytes,
        settings.disk().refuseBelowBytes(),
        settings.transfers().roomFactor(),
        RETRY_DELAY);
  }

  /** With a pause of another length. */
  public DiskSpaceReservations(
      LongSupplier freeBytes, long keptFree, double factor, Duration pause) {
    this.freeBytes = freeBytes;
    this.keptFree = keptFree;
    this.factor = factor;
    this.pause = pause;
  }

  /** How long to wait before another look when there was none. */
  Duration retryDelay() {
    return pause;
  }

  /** There is room for so many bytes of partitions, if nothing is on its way. */
  public long availableBytes() {
    return roomIn(freeBytes.getAsLong());
  }

  /** All that is free on the disk. */
  public long freeBytes() {
    return freeBytes.getAsLong();
  }

  private long roomIn(long free) {
    return (long) (Math.max(0, free - keptFree) / factor);
  }

  /**
   * Counts on what is still to come, if there is room for it.
   *
   * @param who receives it
   * @return why there is none
   */
  synchronized Optional<String> tryReserve(Object who, long bytes) {
    awaited.remove(who);
    long free = freeBytes.getAsLong();
    long others = awaited.values().stream().mapToLong(Long::longValue).sum();
    if (bytes + others > roomIn(free)) {
      return Optional.of(
          DiskSpaceMonitor.mebibytes(bytes)
              + " are to come"
              + (others > 0
                  ? " beside " + DiskSpaceMonitor.mebibytes(others) + " on their way"
                  : "")
              + ", and the "
              + DiskSpaceMonitor.mebibytes(free)
              + " that are free here have room for "
              + DiskSpaceMonitor.mebibytes(roomIn(free))
              + " (store.disk.refuse-below-bytes, store.transfers.free-space-factor)");
    }
    awaited.put(who, bytes);
    return Optional.empty();
  }

  /** So much is still to come. */
  synchronized void updateRemaining(Object who, long bytes) {
    awaited.computeIfPresent(who, (same, before) -> Math.max(0, bytes));
  }

  /** Nothing more comes. */
  synchronized void release(Object who) {
    awaited.remove(who);
  }

  /** Whether new mail is refused: what comes from other nodes must not take the last room. */
  boolean isLowOnSpace() {
    return freeBytes.getAsLong() < keptFree;
  }
}
