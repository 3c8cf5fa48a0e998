package dev.staffetta.fulltext;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs search index errors at a limited rate, with the number suppressed in between. A bad disk
 * affects the files of thousands of accounts, and everything keeps working without them.
 * Thread-safe.
 */
final class IndexErrorLogger {
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(10);

  private final Logger log;
  private final LongSupplier nanoTime;
  private long quietUntil;
  private long untold;

  IndexErrorLogger(Logger log) {
    this(log, System::nanoTime);
  }

  IndexErrorLogger(Logger log, LongSupplier nanoTime) {
    this.log = log;
    this.nanoTime = nanoTime;
    this.quietUntil = nanoTime.getAsLong();
  }

  /**
   * Says it, or counts it when something was said just now.
   *
   * @param what becomes of it
   */
  synchronized void report(String what, Throwable why) {
    log.debug("{}", what, why);
    long now = nanoTime.getAsLong();
    if (now - quietUntil < 0) {
      untold++;
      return;
    }
    log.warn("{}: {}{}", what, why.toString(), untold == 0 ? "" : " (and " + untold + " before)");
    quietUntil = now + LOG_INTERVAL.toNanos();
    untold = 0;
  }
}
