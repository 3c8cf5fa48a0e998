package dev.staffetta.web;

import java.util.function.BiFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Sends a large response in chunks, so that it is known when the client has received it. Until then
 * it stays in memory, whether or not the client reads.
 */
final class ResponseChunker {
  /** What is no larger is not worth it. */
  static final int CHUNK_SIZE = 64 * 1024;

  private ResponseChunker() {}

  /**
   * All pieces of something.
   *
   * @param cut gives what is between two places
   * @param taken is run when all was taken, or nobody will do so any more; perhaps twice
   */
  static <T> Source<T, NotUsed> of(
      int length, BiFunction<Integer, Integer, T> cut, CloseSignal connection, Runnable taken) {
    // Nobody may ever ask for the first piece: the connection has ended before.
    Runnable forget = connection.listen(taken);
    return Source.range(0, (length - 1) / CHUNK_SIZE)
        .map(i -> cut.apply(i * CHUNK_SIZE, Math.min(length, (i + 1) * CHUNK_SIZE)))
        .watchTermination(
            (nothing, end) -> {
              end.whenComplete(
                  (done, failure) -> {
                    forget.run();
                    taken.run();
                  });
              return nothing;
            });
  }
}
