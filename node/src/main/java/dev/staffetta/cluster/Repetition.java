package dev.staffetta.cluster;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Rate-limits repeated log lines. A rejected peer retries several times a second, and may be anyone
 * under any name.
 *
 * <p>Thread-safe.
 */
final class Repetition {
  private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  /** Different matters in a minute; more are left out. */
  private static final int MOST = 10;

  /** When each was last told, the longest ago first. Guarded by this. */
  private final Map<String, Long> told = new LinkedHashMap<>();

  /** Whether it is time to tell of a matter, which then counts as told. */
  synchronized boolean isNews(String matter, long nowNanos) {
    told.values().removeIf(at -> nowNanos - at >= PAUSE_NANOS);
    return told.size() < MOST && told.putIfAbsent(matter, nowNanos) == null;
  }
}
