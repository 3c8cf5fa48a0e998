package dev.staffetta.imap.sort;

import dev.staffetta.imap.search.MessageSearcher;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.sort.SortKey.Criterion;
import dev.staffetta.mime.MessageEnvelope;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.ContentStore;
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
public final class MessageSorter {
  /** What the mailbox's table knows. */
  private static final Set<Criterion> IN_TABLE = EnumSet.of(Criterion.ARRIVAL, Criterion.SIZE);

  private final MessageSearcher search;
  private final SummaryBatchReader summaries;
  private final Materializer materializer;
  private final Executor executor;

  /** Reads from these contents what {@code search} finds. */
  public MessageSorter(MessageSearcher search, ContentStore contents, Materializer materializer) {
    this.search = search;
    this.summaries = new SummaryBatchReader(contents);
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
            rows -> rows.stream().sorted(order(keys)).map(SortRow::sequenceNumber).toList(),
            executor);
  }

  private CompletionStage<List<SortRow>> rows(
      SearchRequest request, UidSet uids, List<SortKey> keys) {
    MessageTable table = request.table();
    if (keys.stream().allMatch(key -> IN_TABLE.contains(key.by()))) {
      return CompletableFuture.completedStage(
          table
              .sequenceNumbers(uids)
              .mapToObj(
                  n -> SortRow.of(new SortableMessage(n, table.get(n), Optional.empty()), keys))
              .toList());
    }
    return summaries.stream(request.account(), table, uids)
        .map(message -> SortRow.of(message, keys))
        .runWith(Sink.seq(), materializer);
  }

  private static Comparator<SortRow> order(List<SortKey> keys) {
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
  private record SortRow(int sequenceNumber, List<SortValue> values) {
    static SortRow of(SortableMessage message, List<SortKey> keys) {
      return new SortRow(
          message.sequenceNumber(),
          keys.stream().map(key -> SortValue.of(message, key.by())).toList());
    }
  }

  /** A number or a text; of one key all are the same. */
  private record SortValue(long number, String text) implements Comparable<SortValue> {
    static SortValue of(SortableMessage message, Criterion by) {
      return switch (by) {
        case ARRIVAL -> new SortValue(message.message().internalDate().getEpochSecond(), "");
        case DATE -> new SortValue(message.sent().getEpochSecond(), "");
        case SIZE -> new SortValue(message.message().size(), "");
        case SUBJECT -> new SortValue(0, SortableMessage.collationKey(message.subject().text()));
        case CC -> new SortValue(0, message.localPartKey(MessageEnvelope::cc));
        case DISPLAYFROM -> new SortValue(0, message.displayNameKey(MessageEnvelope::from));
        case DISPLAYTO -> new SortValue(0, message.displayNameKey(MessageEnvelope::to));
        case FROM -> new SortValue(0, message.localPartKey(MessageEnvelope::from));
        case TO -> new SortValue(0, message.localPartKey(MessageEnvelope::to));
      };
    }

    @Override
    public int compareTo(SortValue other) {
      return number == other.number
          ? text.compareTo(other.text)
          : Long.compare(number, other.number);
    }
  }
}
