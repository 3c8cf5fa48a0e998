package dev.staffetta.inbound.dmarcreports;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs memory-intensive tasks one at a time. Thread-safe. */
final class SerialTaskQueue {
  private static final Logger log = LoggerFactory.getLogger(SerialTaskQueue.class);

  private final BoundedSourceQueue<Supplier<CompletionStage<Done>>> waiting;

  /**
   * @param most that may wait
   * @param longest that one may take; then the next begins
   */
  SerialTaskQueue(int most, Duration longest, Materializer materializer) {
    this.waiting =
        Source.<Supplier<CompletionStage<Done>>>queue(most)
            .mapAsync(1, work -> done(work, longest))
            .to(Sink.ignore())
            .run(materializer);
  }

  private static CompletionStage<Done> done(
      Supplier<CompletionStage<Done>> work, Duration longest) {
    return CompletableFuture.completedStage(Done.getInstance())
        .thenCompose(begin -> work.get())
        .toCompletableFuture()
        .copy()
        .orTimeout(longest.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(
            failure -> {
              log.info("Task abandoned: {}", failure.toString());
              return Done.getInstance();
            });
  }

  /** Has something done when its turn comes; false: too much waits already. */
  boolean submit(Supplier<CompletionStage<Done>> work) {
    return waiting.offer(work).isEnqueued();
  }
}
