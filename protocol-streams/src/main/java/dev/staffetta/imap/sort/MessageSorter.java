package dev.staffetta.imap.sort;

import dev.staffetta.imap.search.MessageSearcher;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.sort.SortKey.Criterion;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.cache.HeaderCache;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import org.apache.pekko.stream.Materializer;

/** Finds messages as SEARCH does and orders them for a SORT. One instance per connection. */
public final class MessageSorter {
  /** What the mailbox's table knows. */
  private static final Set<Criterion> IN_TABLE = EnumSet.of(Criterion.ARRIVAL, Criterion.SIZE);

  private final MessageSearcher search;
  private final HeaderCache cache;
  private final SummaryBatchReader summaries;
  private final Materializer materializer;
  private final Executor executor;

  /** Reads from these contents what {@code search} finds. */
  public MessageSorter(MessageSearcher search, ContentStore contents, Materializer materializer) {
    this.search = search;
    this.cache = contents.headerCache();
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
    Map<Criterion, HeaderCache.Column<SortValue>> columns = new EnumMap<>(Criterion.class);
    for (SortKey key : keys) {
      if (!IN_TABLE.contains(key.by())) {
        columns.computeIfAbsent(key.by(), by -> SortValue.column(cache, request.account(), by));
      }
    }
    List<SortRow> rows = new ArrayList<>();
    LongStream.Builder uncached = LongStream.builder();
    table
        .sequenceNumbers(uids)
        .forEach(
            n ->
                cachedRow(new SortableMessage(n, table.get(n), Optional.empty()), keys, columns)
                    .ifPresentOrElse(rows::add, () -> uncached.add(table.uid(n))));
    UidSet toRead = UidSet.ofAscending(uncached.build());
    if (toRead.isEmpty()) {
      return CompletableFuture.completedStage(rows);
    }
    return summaries.stream(request.account(), table, toRead)
        .runForeach(message -> rows.add(readRow(message, keys, columns)), materializer)
        .thenApplyAsync(done -> rows, executor);
  }

  /** Empty if the message's summary is needed. */
  private static Optional<SortRow> cachedRow(
      SortableMessage message,
      List<SortKey> keys,
      Map<Criterion, HeaderCache.Column<SortValue>> columns) {
    List<SortValue> values = new ArrayList<>(keys.size());
    for (SortKey key : keys) {
      Optional<SortValue> value =
          columns.containsKey(key.by())
              ? columns.get(key.by()).get(message.message().content())
              : Optional.of(SortValue.of(message, key.by()));
      if (value.isEmpty()) {
        return Optional.empty();
      }
      values.add(value.get().orInternalDate(message.message()));
    }
    return Optional.of(new SortRow(message.sequenceNumber(), values));
  }

  private static SortRow readRow(
      SortableMessage message,
      List<SortKey> keys,
      Map<Criterion, HeaderCache.Column<SortValue>> columns) {
    List<SortValue> values = new ArrayList<>(keys.size());
    for (SortKey key : keys) {
      SortValue value = SortValue.of(message, key.by());
      if (message.summary().isPresent() && columns.containsKey(key.by())) {
        columns.get(key.by()).put(message.message().content(), value);
      }
      values.add(value.orInternalDate(message.message()));
    }
    return new SortRow(message.sequenceNumber(), values);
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
  private record SortRow(int sequenceNumber, List<SortValue> values) {}
}
