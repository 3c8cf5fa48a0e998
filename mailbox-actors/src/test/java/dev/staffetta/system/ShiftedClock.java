package dev.staffetta.system;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.atomic.AtomicReference;

/** The system clock plus an offset that the test controls. */
public final class ShiftedClock extends Clock {
  private final AtomicReference<Duration> offset = new AtomicReference<>(Duration.ZERO);

  private final AtomicReference<Runnable> nextReadHook = new AtomicReference<>(() -> {});

  /** Runs an action at the next read of the clock, on the reading thread. */
  public void whenAsked(Runnable what) {
    nextReadHook.set(what);
  }

  public void pass(Duration time) {
    offset.updateAndGet(before -> before.plus(time));
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    return this;
  }

  @Override
  public Instant instant() {
    nextReadHook.getAndSet(() -> {}).run();
    return Instant.now().plus(offset.get());
  }
}
