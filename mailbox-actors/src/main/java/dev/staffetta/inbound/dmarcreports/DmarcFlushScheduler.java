package dev.staffetta.inbound.dmarcreports;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Schedules the flushing of counts to the ledgers: immediately under low load, so that a node crash
 * rarely loses any, and in batches under high load, so that it costs at most a few writes per
 * second.
 */
final class DmarcFlushScheduler {
  /** What a busy node that is killed has counted in vain. */
  static final Duration FLUSH_INTERVAL = Duration.ofMillis(250);

  /** Before a ledger is told again that does not answer. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Supplier<CompletionStage<Boolean>> tell;
  private final BooleanSupplier hasUntold;
  private final BiConsumer<Duration, Runnable> later;

  /** From the first count until the pause after the round is over. */
  private final AtomicBoolean isUnderWay = new AtomicBoolean();

  /**
   * @param tell gives whether all that was counted is confirmed
   * @param hasUntold whether something was counted since
   * @param later runs something after a time
   */
  DmarcFlushScheduler(
      Supplier<CompletionStage<Boolean>> tell,
      BooleanSupplier hasUntold,
      BiConsumer<Duration, Runnable> later) {
    this.tell = tell;
    this.hasUntold = hasUntold;
    this.later = later;
  }

  /** Something was counted. */
  void requestFlush() {
    if (isUnderWay.compareAndSet(false, true)) {
      later.accept(Duration.ZERO, this::round);
    }
  }

  private void round() {
    tell.get().thenAccept(isTold -> later.accept(isTold ? FLUSH_INTERVAL : TIMEOUT, this::end));
  }

  private void end() {
    isUnderWay.set(false);
    if (hasUntold.getAsBoolean()) {
      requestFlush();
    }
  }
}
