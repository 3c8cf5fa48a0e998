package dev.staffetta.imap;

import dev.staffetta.model.MessageTable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.japi.function.Creator;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Splits messages into batches of adjacent messages whose contents are read together: a larger
 * batch lowers the cost per message, and the total size of a batch is bounded. Used by one thread
 * at a time.
 */
public final class MessageBatcher implements Iterator<List<Integer>> {
  /** What the messages of a group may cost together, in bytes. */
  private static final long MAX_BATCH_BYTES = 128 * 1024;

  /** What each costs, whatever is read for it. */
  private static final long MESSAGE_OVERHEAD_BYTES = 512;

  /**
   * What a message's summary is reckoned to take. Some take more: then {@link PartialBatch} has a
   * rest.
   */
  private static final long ESTIMATED_SUMMARY_BYTES = 1024;

  /**
   * What was read for the first messages of a group.
   *
   * @param rest the others' sequence numbers, for which there was no room
   */
  public record PartialBatch<T>(T read, List<Integer> rest) {
    public PartialBatch {
      rest = List.copyOf(rest);
    }
  }

  private final MessageTable table;
  private final PrimitiveIterator.OfInt sequenceNumbers;
  private final LongUnaryOperator cost;

  /**
   * @param sequenceNumbers of the table
   * @param cost how many bytes are read for a message, by its size
   */
  public MessageBatcher(
      MessageTable table, PrimitiveIterator.OfInt sequenceNumbers, LongUnaryOperator cost) {
    this.table = table;
    this.sequenceNumbers = sequenceNumbers;
    this.cost = cost;
  }

  /** What the summary of a message of this size costs. */
  public static long summaryCost(long size) {
    return Math.min(size, ESTIMATED_SUMMARY_BYTES);
  }

  @Override
  public boolean hasNext() {
    return sequenceNumbers.hasNext();
  }

  /** The next group's sequence numbers, at least one. */
  @Override
  public List<Integer> next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    List<Integer> group = new ArrayList<>();
    for (long all = 0; hasNext() && all < MAX_BATCH_BYTES; ) {
      int number = sequenceNumbers.nextInt();
      group.add(number);
      all += MESSAGE_OVERHEAD_BYTES + cost.applyAsLong(table.get(number).size());
    }
    return group;
  }

  /**
   * Reads groups, in their order, as the stream is pulled.
   *
   * @param ahead how many are read at once
   * @param reading reads the first messages of a list, one at least
   */
  public static <T> Source<T, NotUsed> read(
      Creator<Iterator<List<Integer>>> groups,
      int ahead,
      Function<List<Integer>, CompletionStage<PartialBatch<T>>> reading) {
    return Source.fromIterator(groups)
        .mapAsync(ahead, reading::apply)
        .flatMapConcat(
            part ->
                part.rest().isEmpty()
                    ? Source.single(part.read())
                    : Source.single(part.read()).concatLazy(rest(part.rest(), reading)));
  }

  private static <T> Source<T, NotUsed> rest(
      List<Integer> numbers, Function<List<Integer>, CompletionStage<PartialBatch<T>>> reading) {
    return Source.unfoldAsync(
        numbers,
        left ->
            left.isEmpty()
                ? CompletableFuture.completedStage(Optional.empty())
                : reading
                    .apply(left)
                    .thenApply(part -> Optional.of(Pair.create(part.rest(), part.read()))));
  }
}
