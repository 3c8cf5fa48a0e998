package dev.staffetta.admin.reclaim;

import java.util.Optional;

/**
 * A request to reclaim disk space. The components are JSON fields.
 *
 * @param purgeDeleted whether to erase the deleted messages that are kept for undelete
 * @param compactAbove the fraction of garbage from which a volume is rewritten
 */
public record ReclaimOptions(
    Optional<Boolean> dryRun, Optional<Boolean> purgeDeleted, Optional<Double> compactAbove) {
  /** Rewrites at most 19 bytes for each byte that is freed. */
  private static final double DEFAULT_COMPACT_ABOVE = 0.05;

  public ReclaimOptions {
    if (compactAbove.filter(fraction -> !(fraction >= 0 && fraction <= 1)).isPresent()) {
      throw new IllegalArgumentException("'compactAbove' must be from 0 to 1");
    }
  }

  boolean changesNothing() {
    return dryRun.orElse(false);
  }

  boolean purges() {
    return purgeDeleted.orElse(false);
  }

  double minGarbageFraction() {
    return compactAbove.orElse(DEFAULT_COMPACT_ABOVE);
  }
}
