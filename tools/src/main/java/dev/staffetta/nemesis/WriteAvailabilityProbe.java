package dev.staffetta.nemesis;

import dev.staffetta.nemesis.history.Folder;
import dev.staffetta.nemesis.load.FolderSession;
import dev.staffetta.nemesis.load.NodeAddress;
import dev.staffetta.nemesis.load.RoundContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Callable;

/**
 * Measures failover time: an already open session appends to a mailbox led by another node until it
 * gets OK.
 */
final class WriteAvailabilityProbe implements Callable<Duration>, AutoCloseable {
  private final NodeAddress node;
  private final RoundContext roundContext;
  private final String account;
  private final Random random;
  private FolderSession session;
  private volatile long since;

  WriteAvailabilityProbe(NodeAddress node, RoundContext roundContext, String account, long seed)
      throws IOException {
    this.node = node;
    this.roundContext = roundContext;
    this.account = account;
    this.random = new Random(seed);
    this.session = open();
  }

  private FolderSession open() throws IOException {
    return new FolderSession("probe", node, roundContext, account);
  }

  /** Sets the time of the kill, by {@link System#nanoTime}. */
  void since(long moment) {
    since = moment;
  }

  /** How long after the kill a write that began after it was acknowledged. */
  @Override
  public Duration call() throws InterruptedException {
    while (true) {
      try {
        if (session.appendOne(new Folder(account, "INBOX"), random).startsWith("OK")) {
          return Duration.ofNanos(System.nanoTime() - since);
        }
      } catch (IOException ended) {
        reopen();
      }
      Thread.sleep(20);
    }
  }

  private void reopen() {
    try {
      session.close();
      session = open();
    } catch (IOException notYet) {
      // Retry.
    }
  }

  @Override
  public void close() throws IOException {
    session.close();
  }
}
