package dev.staffetta.model;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Loads the messages of segments of which only the summaries are known. All who wait for the same
 * segments share one load. Thread-safe.
 */
public final class SegmentLoader {
  /** Tasks that read side by side; more would keep the store's other readers waiting. */
  private static final int PARALLELISM = 2;

  /** Where the messages are. */
  public interface Source {
    /** The segment with this number, from 0, with its messages. Blocks. */
    MessageSegment read(int number);

    /** Runs a task that calls {@link #read} without blocking a dispatcher. */
    CompletionStage<Void> run(Runnable reads);
  }

  private final Source source;
  private final List<MessageSegment> segments = new ArrayList<>();

  /** The last load. Guarded by this. */
  private CompletableFuture<Void> loading =
      CompletableFuture.failedFuture(new IllegalStateException("not started"));

  private SegmentLoader(Source source) {
    this.source = source;
  }

  /** One segment for each summary, none of them loaded. */
  public static List<MessageSegment> unloaded(List<SegmentSummary> summaries, Source source) {
    SegmentLoader loader = new SegmentLoader(source);
    for (SegmentSummary summary : summaries) {
      loader.segments.add(new MessageSegment(summary, loader, loader.segments.size()));
    }
    return List.copyOf(loader.segments);
  }

  /** Loads all segments; a call after a failure tries again. */
  synchronized CompletableFuture<Void> loadAll() {
    if (loading.isCompletedExceptionally()) {
      AtomicInteger next = new AtomicInteger();
      CompletableFuture<?>[] tasks = new CompletableFuture<?>[PARALLELISM];
      for (int i = 0; i < tasks.length; i++) {
        tasks[i] = source.run(() -> loadFrom(next)).toCompletableFuture();
      }
      loading = CompletableFuture.allOf(tasks);
    }
    return loading;
  }

  private void loadFrom(AtomicInteger next) {
    for (int i = next.getAndIncrement(); i < segments.size(); i = next.getAndIncrement()) {
      segments.get(i).loadNow();
    }
  }

  /** Blocks. */
  MessageSegment read(int number) {
    return source.read(number);
  }
}
