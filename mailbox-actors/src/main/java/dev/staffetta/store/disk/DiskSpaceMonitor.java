package dev.staffetta.store.disk;

import dev.staffetta.config.DiskThresholds;
import dev.staffetta.store.api.DiskState;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares free disk space with the thresholds. One thread runs the check; any thread may read the
 * state.
 *
 * <p>Once below a threshold, free space must exceed it by 10% to count as above again; otherwise
 * each deleted message would admit one new message.
 */
public final class DiskSpaceMonitor {
  private static final Logger log = LoggerFactory.getLogger(DiskSpaceMonitor.class);

  private final StoreDisks.Disk disk;
  private final Consumer<DiskState> onChange;
  private volatile DiskState state = DiskState.ROOMY;
  private volatile boolean hasRoomForLogins = true;

  public DiskSpaceMonitor(StoreDisks.Disk disk, Consumer<DiskState> onChange) {
    this.disk = disk;
    this.onChange = onChange;
  }

  public DiskState state() {
    return state;
  }

  /** Whether the free space is above {@link DiskThresholds#loginFloorBytes}. */
  public boolean hasRoomForLogins() {
    return hasRoomForLogins;
  }

  /** Checks the free space, and notifies the listener if the state has changed. */
  public void check() {
    long free = disk.freeBytes().getAsLong();
    DiskThresholds thresholds = disk.thresholds();
    hasRoomForLogins = free >= thresholds.loginFloorBytes();
    DiskState previousState = state;
    DiskState newState = stateFor(free, thresholds, previousState);
    if (newState == previousState) {
      return;
    }
    state = newState;
    switch (newState) {
      case ROOMY ->
          log.info(
              "{}: {} of disk space free, enough for new mail again",
              disk.directory(),
              mebibytes(free));
      case NEARLY_FULL ->
          log.warn(
              "{}: only {} of disk space free, less than disk.refuse-below-bytes ({}): new mail is"
                  + " refused until there is more",
              disk.directory(),
              mebibytes(free),
              mebibytes(thresholds.refuseBelowBytes()));
      case FULL ->
          log.error(
              "{}: only {} of disk space free, less than disk.stop-below-bytes ({}): stopping",
              disk.directory(),
              mebibytes(free),
              mebibytes(thresholds.stopBelowBytes()));
    }
    onChange.accept(newState);
  }

  private static DiskState stateFor(long free, DiskThresholds thresholds, DiskState previousState) {
    if (free < withHysteresis(thresholds.stopBelowBytes(), previousState == DiskState.FULL)) {
      return DiskState.FULL;
    }
    return free < withHysteresis(thresholds.refuseBelowBytes(), previousState != DiskState.ROOMY)
        ? DiskState.NEARLY_FULL
        : DiskState.ROOMY;
  }

  private static long withHysteresis(long threshold, boolean wasBelow) {
    return wasBelow ? threshold + threshold / 10 : threshold;
  }

  public static String mebibytes(long bytes) {
    return (bytes >> 20) + " MiB";
  }
}
