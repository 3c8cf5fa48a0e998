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
final class LogRateLimiter {
  private static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  /** Different matters in a minute; more are left out. */
  private static final int MAX_KEYS_PER_INTERVAL = 10;

  /** When each was last told, the longest ago first. Guarded by this. */
  private final Map<String, Long> told = new LinkedHashMap<>();

  /** Whether it is time to tell of a matter, which then counts as told. */
  synchronized boolean tryAcquire(String matter, long nowNanos) {
    told.values().removeIf(at -> nowNanos - at >= INTERVAL_NANOS);
    return told.size() < MAX_KEYS_PER_INTERVAL && told.putIfAbsent(matter, nowNanos) == null;
  }
}
