package dev.staffetta.config;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The section {@code staffetta.mailboxes.undelete}. {@code reference.conf} explains each setting.
 *
 * @param retention for how long deleted mail can be restored; zero: it is not kept
 * @param quotaFactor an account keeps deleted mail up to this multiple of its quota
 * @param sweepInterval between two checks for what has expired
 */
public record UndeleteSettings(Duration retention, int quotaFactor, Duration sweepInterval) {
  private static final Duration MAX_RETENTION = Duration.ofDays(36_500);

  public UndeleteSettings {
    // A number without a unit is read as milliseconds, which nobody means.
    if (!retention.isZero()
        && (retention.toSeconds() < 1 || retention.compareTo(MAX_RETENTION) > 0)) {
      throw new IllegalArgumentException(
          "must be 0, or a time with its unit from 1s to 36500d, such as 14d");
    }
    if (quotaFactor < 1) {
      throw new IllegalArgumentException("must be at least 1");
    }
    if (sweepInterval.toMillis() < 1) {
      throw new IllegalArgumentException("must be at least 1ms");
    }
  }

  /** Reads the section. */
  public static UndeleteSettings from(Config section) {
    return new UndeleteSettings(
        section.getDuration("retention"),
        section.getInt("quota-factor"),
        section.getDuration("sweep-interval"));
  }
}
