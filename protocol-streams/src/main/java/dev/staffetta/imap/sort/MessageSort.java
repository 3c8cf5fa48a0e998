package dev.staffetta.imap.sort;

import dev.staffetta.imap.search.MessageSearch;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.sort.SortKey.By;
import dev.staffetta.mime.MessageEnvelope;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.UidSet;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;

/** Finds messages as SEARCH does and orders them for a SORT. One instance per connection. */
public final class MessageSort {
  /** What the mailbox's table knows. */
  private static final Set<By> IN_TABLE = EnumSet.of(By.ARRIVAL, By.SIZE);

  private final MessageSearch search;
  private final Summaries summaries;
  private final Materializer materializer;
  private final Executor executor;

  /** Reads from these contents what {@code search} finds. */
  public MessageSort(MessageSearch search, Contents contents, Materializer materializer) {
    this.search = search;
    this.summaries = new Summaries(contents);
    this.materializer = materializer;
    this.executor = materializer.executionContext();
  }

  /**
   * The sequence numbers of the messages that match, sorted by the first key, those that are the
   * same there by the next, and last by themselves.
   */
  public CompletionStage<List<Integer>> sort(SearchRequest request, List<SortKey> keys) {
    return search
        .search(request)
        .thenCompose(uids -> rows(request, uids, keys))
        .thenApplyAsync(
            rows -> rows.stream().sorted(order(keys)).map(Row::sequenceNumber).toList(), executor);
  }

  private CompletionStage<List<Row>> rows(SearchRequest request, UidSet uids, List<SortKey> keys) {
    MessageTable table = request.table();
    if (keys.stream().allMatch(key -> IN_TABLE.contains(key.by()))) {
      return CompletableFuture.completedStage(
          table
              .sequenceNumbers(uids)
              .mapToObj(n -> Row.of(new Summarized(n, table.get(n), Optional.empty()), keys))
              .toList());
    }
    return summaries
        .of(request.account(), table, uids)
        .map(message -> Row.of(message, keys))
        .runWith(Sink.seq(), materializer);
  }

  private static Comparator<Row> order(List<SortKey> keys) {
    return (one, other) -> {
      for (int i = 0; i < keys.size(); i++) {
        int order = one.values().get(i).compareTo(other.values().get(i));
        if (order != 0) {
          return keys.get(i).isReversed() ? -order : order;
        }
      }
      return Integer.compare(one.sequenceNumber(), other.sequenceNumber());
    };
  }

  /** Stops what is under way: its stages fail. For the end of the connection. */
  public void close() {
    summaries.close();
  }

  /** What a message is sorted by: for each key a value. */
  private record Row(int sequenceNumber, List<Value> values) {
    static Row of(Summarized message, List<SortKey> keys) {
      return new Row(
          message.sequenceNumber(), keys.stream().map(key -> Value.of(message, key.by())).toList());
    }
  }

  /** A number or a text; of one key all are the same. */
  private record Value(long number, String text) implements Comparable<Value> {
    static Value of(Summarized message, By by) {
      return switch (by) {
        case ARRIVAL -> new Value(message.message().internalDate().getEpochSecond(), "");
        case DATE -> new Value(message.sent().getEpochSecond(), "");
        case SIZE -> new Value(message.message().size(), "");
        case SUBJECT -> new Value(0, Summarized.comparable(message.subject().text()));
        case CC -> new Value(0, message.local(MessageEnvelope::cc));
        case DISPLAYFROM -> new Value(0, message.shown(MessageEnvelope::from));
        case DISPLAYTO -> new Value(0, message.shown(MessageEnvelope::to));
        case FROM -> new Value(0, message.local(MessageEnvelope::from));
        case TO -> new Value(0, message.local(MessageEnvelope::to));
      };
    }

    @Override
    public int compareTo(Value other) {
      return number == other.number
          ? text.compareTo(other.text)
          : Long.compare(number, other.number);
    }
  }
}
