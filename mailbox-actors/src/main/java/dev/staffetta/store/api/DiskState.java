package dev.staffetta.store.api;

/** The free disk space relative to the configured thresholds. */
public enum DiskState {
  /** Free space is above both thresholds. */
  ROOMY,
  /** Below the first threshold: only writes that free space are accepted. */
  NEARLY_FULL,
  /** Below the second threshold: the node must stop. */
  FULL
}
