package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The time that one request or background task may work. Its loops always run their first step, so
 * repeated calls make progress however slow a step is. Thread-safe.
 */
final class TimeSlice {
  private static final Duration DEFAULT_LENGTH = Duration.ofSeconds(2);

  private final Duration length;
  private final LongSupplier nanoTime;
  private final long startNanos;

  TimeSlice(Duration length, LongSupplier nanoTime) {
    this.length = length;
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
  }

  static TimeSlice start() {
    return new TimeSlice(DEFAULT_LENGTH, System::nanoTime);
  }

  /** A slice of the same length that begins now. */
  TimeSlice renewed() {
    return new TimeSlice(length, nanoTime);
  }

  Duration length() {
    return length;
  }

  boolean isOver() {
    return nanoTime.getAsLong() - startNanos > length.toNanos();
  }

  /** As {@link Stages#repeat}; returns the state to continue with if the time ran out. */
  <S> CompletionStage<Optional<S>> repeat(S first, Function<S, CompletionStage<Optional<S>>> step) {
    AtomicReference<Optional<S>> rest = new AtomicReference<>();
    return Stages.repeat(
            first,
            state ->
                step.apply(state)
                    .thenApply(
                        next -> {
                          rest.set(next);
                          return next.filter(more -> !isOver());
                        }))
        .thenApply(done -> rest.get());
  }

  /**
   * Runs a step for each item, and returns the leading items that were finished in time.
   *
   * @param step returns whether it has finished its item; if not, no further item is started
   */
  <T> CompletionStage<List<T>> each(List<T> items, Function<T, CompletionStage<Boolean>> step) {
    if (items.isEmpty()) {
      return CompletableFuture.completedStage(items);
    }
    List<T> finished = new ArrayList<>();
    return repeat(
            0,
            index ->
                step.apply(items.get(index))
                    .thenApply(
                        isFinished -> {
                          if (isFinished) {
                            finished.add(items.get(index));
                          }
                          return Optional.of(index + 1)
                              .filter(next -> isFinished && next < items.size());
                        }))
        .thenApply(rest -> finished);
  }
}
