package dev.staffetta.fuzz;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.util.ByteString;
import org.slf4j.LoggerFactory;

/**
 * Decides whether an input is a finding: the target throws, the product logs an exception that it
 * did not expect, or the run takes more CPU time or allocation than the input's size justifies.
 */
final class Oracle {
  private static final Duration BASE_TIME = Duration.ofSeconds(1);
  private static final Duration TIME_PER_BYTE = Duration.ofNanos(4_000);
  private static final long BASE_ALLOCATION = 256L << 20;
  private static final long ALLOCATION_PER_BYTE = 2048;

  /** The first runs of a path also load, instrument and interpret its classes. */
  private static final int ATTEMPTS = 3;

  private final FuzzTarget target;
  private final int slowdown;

  /**
   * Creates the oracle of a target.
   *
   * @param slowdown by how much instrumentation may multiply CPU time
   */
  Oracle(FuzzTarget target, int slowdown) {
    this.target = target;
    this.slowdown = slowdown;
  }

  /** Throws if the input, with its {@link Repetitions} expanded, is a finding. */
  void check(byte[] unexpanded) throws Exception {
    ByteString input = Repetitions.expand(unexpanded);
    long size = target.chargedSize(input);
    Usage limit =
        new Usage(
            BASE_TIME.plus(TIME_PER_BYTE.multipliedBy(size)).multipliedBy(slowdown),
            BASE_ALLOCATION + ALLOCATION_PER_BYTE * size);
    Usage used = measure(input);
    for (int attempt = 1; attempt < ATTEMPTS && used.exceeds(limit); attempt++) {
      used = measure(input);
    }
    if (used.exceeds(limit)) {
      throw new AssertionError(
          "%d bytes took %s; the limit is %s".formatted(input.size(), used, limit));
    }
  }

  private Usage measure(ByteString input) throws Exception {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    LoggedExceptions logged = new LoggedExceptions();
    logged.start();
    root.addAppender(logged);
    try {
      Map<Long, Usage> before = Usage.snapshot();
      target.run(input);
      return Usage.since(before);
    } finally {
      root.detachAppender(logged);
      logged.failIfAny();
    }
  }

  /** Sessions catch what a command throws, log it, and answer with a server error. */
  private static final class LoggedExceptions extends AppenderBase<ILoggingEvent> {
    private final Thread caller = Thread.currentThread();
    private final Queue<Throwable> exceptions = new ConcurrentLinkedQueue<>();

    @Override
    protected void append(ILoggingEvent event) {
      if (event.getLevel().isGreaterOrEqual(Level.WARN)
          && Usage.isMeasured(event.getThreadName(), caller)
          && event.getThrowableProxy() instanceof ThrowableProxy proxy) {
        exceptions.add(proxy.getThrowable());
      }
    }

    void failIfAny() {
      if (!exceptions.isEmpty()) {
        throw new AssertionError("an exception was logged", exceptions.peek());
      }
    }
  }
}
