package dev.staffetta.warmup;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Keeps the scratch server out of the log while it is installed. That server uses the node's
 * loggers, so it is recognized by its threads: those of its actor system, and all that descend from
 * the warm-up's thread, except the JDK's shared ones.
 */
final class ScratchLogFilter extends TurboFilter implements AutoCloseable {
  /** One group for the whole process, as Java 17 never collects a thread group. */
  static final ThreadGroup THREADS = new ThreadGroup(WarmUp.NAME);

  private ScratchLogFilter() {}

  static ScratchLogFilter install() {
    ScratchLogFilter filter = new ScratchLogFilter();
    loggers().getTurboFilterList().add(0, filter);
    return filter;
  }

  @Override
  public FilterReply decide(
      Marker marker,
      Logger logger,
      Level level,
      String format,
      Object[] arguments,
      Throwable thrown) {
    // Check the level first: most calls are for disabled debug lines.
    return level.isGreaterOrEqual(logger.getEffectiveLevel()) && isScratch(Thread.currentThread())
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }

  @Override
  public void close() {
    loggers().getTurboFilterList().remove(this);
  }

  private static boolean isScratch(Thread thread) {
    String name = thread.getName();
    return name.startsWith(WarmUp.NAME)
        || (THREADS.equals(thread.getThreadGroup())
            && !name.startsWith("ForkJoinPool.commonPool")
            && !name.startsWith("CompletableFutureDelayScheduler"));
  }

  private static LoggerContext loggers() {
    return (LoggerContext) LoggerFactory.getILoggerFactory();
  }
}
