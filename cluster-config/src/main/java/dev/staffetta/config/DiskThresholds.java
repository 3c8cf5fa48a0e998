package dev.staffetta.config;

/**
 * The limits on the free space of one disk.
 *
 * @param refuseBelowBytes below this, new mail is refused
 * @param stopBelowBytes below this, the node stops
 */
public record DiskThresholds(long refuseBelowBytes, long stopBelowBytes) {
  /**
   * The free space below which logins may no longer write. It lies between the two thresholds, so
   * that logins cannot stop the node, and room remains for deleting mail.
   */
  public long loginFloorBytes() {
    return stopBelowBytes + Math.min(stopBelowBytes, (refuseBelowBytes - stopBelowBytes) / 2);
  }

  /** The free space that must remain while work that frees space writes. */
  public long reclaimFloorBytes() {
    return stopBelowBytes + stopBelowBytes / 4;
  }
}
