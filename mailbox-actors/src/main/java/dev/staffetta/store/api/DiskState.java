package dev.staffetta.store.api;

/** The free disk space relative to the configured thresholds. */
public enum DiskState {
  /** Enough. */
  ROOMY,
  /** Below the first mark: only what makes room is written. */
  NEARLY_FULL,
  /** Below the second: the node must stop. */
  FULL
}
