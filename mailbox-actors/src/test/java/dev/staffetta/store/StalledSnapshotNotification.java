package dev.staffetta.store;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.slf4j.LoggerFactory;

/**
 * Holds a follower where Ratis has dropped its configuration for the one in a leader's snapshot
 * notification, but has not set that yet. A line that Ratis logs there serves as the breakpoint.
 */
final class StalledSnapshotNotification extends UnsynchronizedAppenderBase<ILoggingEvent>
    implements AutoCloseable {
  private final List<Logger> loggers =
      Stream.of("SnapshotInstallationHandler", "LeaderElection")
          .map(name -> (Logger) LoggerFactory.getLogger("org.apache.ratis.server.impl." + name))
          .toList();
  private final CountDownLatch released = new CountDownLatch(1);
  private final Queue<String> electionResults = new ConcurrentLinkedQueue<>();
  private volatile boolean isHolding;

  StalledSnapshotNotification() {
    start();
    for (Logger logger : loggers) {
      logger.setLevel(Level.INFO);
      logger.setAdditive(false);
      logger.addAppender(this);
    }
  }

  /** Waits until a node has asked for votes while it was held, and then releases it. */
  void awaitElection(String node) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> electionResults.stream().anyMatch(line -> line.startsWith(node + "@")));
    released.countDown();
  }

  @Override
  protected void append(ILoggingEvent event) {
    String line = event.getFormattedMessage();
    if (line.contains("set new configuration")) {
      isHolding = true;
      Uninterruptibles.awaitUninterruptibly(released);
    } else if (isHolding && line.contains(": result ")) {
      electionResults.add(line);
    }
  }

  @Override
  public void close() {
    released.countDown();
    for (Logger logger : loggers) {
      logger.detachAppender(this);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
  }
}
