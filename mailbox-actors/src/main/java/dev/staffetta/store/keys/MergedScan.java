package dev.staffetta.store.keys;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Reads a key range that is spread over several partitions, in the order of its keys. */
public final class MergedScan {
  private static final Comparator<KeyValueScan.Pair> BY_KEY =
      Comparator.comparing(KeyValueScan.Pair::key, Arrays::compareUnsigned);

  private final PartitionScanner scanner;
  private final int limit;
  private final int pairsPerRequest;

  /**
   * Reads the first pairs of a range in one partition; fewer than {@code limit} only at the end of
   * the range.
   */
  public interface PartitionScanner {
    CompletionStage<List<KeyValueScan.Pair>> scan(int partition, KeyRange range, int limit);
  }

  private MergedScan(PartitionScanner scanner, int limit, int pairsPerRequest) {
    this.scanner = scanner;
    this.limit = limit;
    this.pairsPerRequest = pairsPerRequest;
  }

  /**
   * Returns the first {@code limit} pairs of the range.
   *
   * @param pairsPerRequest how many pairs are fetched from one partition at a time
   */
  public static CompletionStage<List<KeyValueScan.Pair>> first(
      PartitionScanner scanner,
      List<Integer> partitions,
      KeyRange range,
      int limit,
      int pairsPerRequest) {
    Map<Integer, KeyRange> unreadRanges = new HashMap<>();
    partitions.forEach(partition -> unreadRanges.put(partition, range));
    return new MergedScan(scanner, limit, pairsPerRequest).fetch(List.of(), unreadRanges);
  }

  private CompletionStage<List<KeyValueScan.Pair>> fetch(
      List<KeyValueScan.Pair> found, Map<Integer, KeyRange> unreadRanges) {
    if (unreadRanges.isEmpty()) {
      return CompletableFuture.completedStage(found);
    }
    Map<Integer, CompletableFuture<List<KeyValueScan.Pair>>> replies = new HashMap<>();
    unreadRanges.forEach(
        (partition, range) ->
            replies.put(
                partition, scanner.scan(partition, range, pairsPerRequest).toCompletableFuture()));
    return CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new))
        .thenCompose(
            done -> {
              List<KeyValueScan.Pair> merged =
                  Stream.concat(
                          found.stream(),
                          replies.values().stream().flatMap(reply -> reply.join().stream()))
                      .sorted(BY_KEY)
                      .limit(limit)
                      .toList();
              Map<Integer, KeyRange> remainingRanges = new HashMap<>();
              replies.forEach(
                  (partition, reply) -> {
                    if (mayHaveMore(reply.join(), merged)) {
                      remainingRanges.put(
                          partition,
                          unreadRanges
                              .get(partition)
                              .after(reply.join().get(pairsPerRequest - 1).key()));
                    }
                  });
              return fetch(merged, remainingRanges);
            });
  }

  /** Whether the partition that gave this reply may have more keys that belong in the result. */
  private boolean mayHaveMore(List<KeyValueScan.Pair> reply, List<KeyValueScan.Pair> merged) {
    return reply.size() == pairsPerRequest
        && (merged.size() < limit
            || BY_KEY.compare(reply.get(pairsPerRequest - 1), merged.get(limit - 1)) < 0);
  }
}
