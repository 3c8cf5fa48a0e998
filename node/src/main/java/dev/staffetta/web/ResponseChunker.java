package dev.staffetta.web;

import java.util.function.BiFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Sends a large response in chunks, so that it is known when the client has received it. Until then
 * it stays in memory, whether or not the client reads.
 */
final class ResponseChunker {
  /** The size of a chunk. Responses up to this size are sent whole. */
  static final int CHUNK_SIZE = 64 * 1024;

  private ResponseChunker() {}

  /**
   * Streams a value in chunks.
   *
   * @param slice returns the slice between two offsets
   * @param onReleased is run when all chunks were consumed or the stream was abandoned; may be run
   *     twice
   */
  static <T> Source<T, NotUsed> of(
      int length,
      BiFunction<Integer, Integer, T> slice,
      CloseSignal connection,
      Runnable onReleased) {
    // The connection may close before the first chunk is requested.
    Runnable unregister = connection.listen(onReleased);
    return Source.range(0, (length - 1) / CHUNK_SIZE)
        .map(i -> slice.apply(i * CHUNK_SIZE, Math.min(length, (i + 1) * CHUNK_SIZE)))
        .watchTermination(
            (nothing, end) -> {
              end.whenComplete(
                  (done, failure) -> {
                    unregister.run();
                    onReleased.run();
                  });
              return nothing;
            });
  }
}
