package dev.staffetta.wire;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The queue of effect results and events that have not yet been given to a session's state machine.
 * Owned by the session's stage and used only on its thread.
 */
final class SessionInputQueue<I> {
  /** So many events may wait for a client that does not take what it is sent. */
  static final int MAX_EVENTS = 1_000;

  private record QueuedInput<I>(I input, boolean isEvent) {}

  /** Makes one event of two, if it can. */
  @FunctionalInterface
  interface Coalescer<I> {
    Optional<I> coalesce(I earlier, I later);
  }

  private final Coalescer<I> coalescing;
  private final Deque<QueuedInput<I>> waiting = new ArrayDeque<>();
  private int events;
  private int effectsUnderWay;

  SessionInputQueue(Coalescer<I> coalescing) {
    this.coalescing = coalescing;
  }

  /** An effect was started: it is under way until its answer has been taken. */
  void effectStarted() {
    effectsUnderWay++;
  }

  boolean hasPendingEffects() {
    return effectsUnderWay > 0;
  }

  /** An effect's answer came. */
  void addResult(I input) {
    waiting.add(new QueuedInput<>(input, false));
  }

  /** An event came; false: too many wait already, and it is lost. */
  boolean offerEvent(I event) {
    if (!waiting.isEmpty() && waiting.getLast().isEvent()) {
      Optional<I> both = coalescing.coalesce(waiting.getLast().input(), event);
      if (both.isPresent()) {
        waiting.removeLast();
        waiting.add(new QueuedInput<>(both.get(), true));
        return true;
      }
    }
    if (events == MAX_EVENTS) {
      return false;
    }
    events++;
    waiting.add(new QueuedInput<>(event, true));
    return true;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Takes the oldest. */
  Optional<I> next() {
    QueuedInput<I> next = waiting.poll();
    if (next == null) {
      return Optional.empty();
    }
    if (next.isEvent()) {
      events--;
    } else {
      effectsUnderWay--;
    }
    return Optional.of(next.input());
  }
}
