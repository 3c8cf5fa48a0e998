package dev.staffetta.store.disk;

import dev.staffetta.config.StoreSettings;
import dev.staffetta.store.api.DiskState;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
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

  private final StoreSettings.Disk thresholds;
  private final LongSupplier freeBytes;
  private final Consumer<DiskState> onChange;
  private volatile DiskState state = DiskState.ROOMY;

  public DiskSpaceMonitor(
      StoreSettings.Disk thresholds, LongSupplier freeBytes, Consumer<DiskState> onChange) {
    this.thresholds = thresholds;
    this.freeBytes = freeBytes;
    this.onChange = onChange;
  }

  public DiskState state() {
    return state;
  }

  /** Checks the free space, and notifies the listener if the state has changed. */
  public void check() {
    long free = freeBytes.getAsLong();
    DiskState previousState = state;
    DiskState newState = stateFor(free, previousState);
    if (newState == previousState) {
      return;
    }
    state = newState;
    switch (newState) {
      case ROOMY -> log.info("{} of disk space free: accepting new mail again", mebibytes(free));
      case NEARLY_FULL ->
          log.warn(
              "Only {} of disk space free, less than disk.refuse-below-bytes ({}): new mail is"
                  + " refused until there is more",
              mebibytes(free),
              mebibytes(thresholds.refuseBelowBytes()));
      case FULL ->
          log.error(
              "Only {} of disk space free, less than disk.stop-below-bytes ({}): stopping",
              mebibytes(free),
              mebibytes(thresholds.stopBelowBytes()));
    }
    onChange.accept(newState);
  }

  private DiskState stateFor(long free, DiskState previousState) {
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
