package dev.staffetta.model;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Loads the messages of segments for which only the summaries are known. Concurrent callers share
 * one load. Thread-safe.
 */
public final class SegmentLoader {
  /** The number of parallel read tasks; more would delay the store's other readers. */
  private static final int PARALLELISM = 2;

  /** The storage from which segments are read. */
  public interface Source {
    /** Reads the segment with this 0-based number, including its messages. Blocks. */
    MessageSegment read(int number);

    /** Runs a task that calls {@link #read} without blocking a dispatcher. */
    CompletionStage<Void> run(Runnable reads);
  }

  private final Source source;
  private final List<MessageSegment> segments = new ArrayList<>();

  /** The most recent load. Guarded by {@code this}. */
  private CompletableFuture<Void> currentLoad =
      CompletableFuture.failedFuture(new IllegalStateException("not started"));

  private SegmentLoader(Source source) {
    this.source = source;
  }

  /** Creates one unloaded segment for each summary. */
  public static List<MessageSegment> unloaded(List<SegmentSummary> summaries, Source source) {
    SegmentLoader loader = new SegmentLoader(source);
    for (SegmentSummary summary : summaries) {
      loader.segments.add(new MessageSegment(summary, loader, loader.segments.size()));
    }
    return List.copyOf(loader.segments);
  }

  /** Loads all segments; a call after a failure tries again. */
  synchronized CompletableFuture<Void> loadAll() {
    if (currentLoad.isCompletedExceptionally()) {
      AtomicInteger next = new AtomicInteger();
      CompletableFuture<?>[] tasks = new CompletableFuture<?>[PARALLELISM];
      for (int i = 0; i < tasks.length; i++) {
        tasks[i] = source.run(() -> loadFrom(next)).toCompletableFuture();
      }
      currentLoad = CompletableFuture.allOf(tasks);
    }
    return currentLoad;
  }

  private void loadFrom(AtomicInteger next) {
    for (int i = next.getAndIncrement(); i < segments.size(); i = next.getAndIncrement()) {
      segments.get(i).loadNow();
    }
  }

  /** Reads one segment from the source. Blocks. */
  MessageSegment read(int number) {
    return source.read(number);
  }
}
