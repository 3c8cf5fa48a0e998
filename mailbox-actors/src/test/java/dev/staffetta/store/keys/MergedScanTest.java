package dev.staffetta.store.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MergedScanTest {
  private final AtomicInteger read = new AtomicInteger();

  private List<Integer> first(int limit, int keys, IntUnaryOperator partitionOf) {
    return MergedScan.first(
            (partition, range, most) ->
                CompletableFuture.completedStage(
                    IntStream.range(0, keys)
                        .filter(key -> partitionOf.applyAsInt(key) == partition)
                        .mapToObj(Ints::toByteArray)
                        .filter(range::contains)
                        .limit(most)
                        .map(
                            key -> {
                              read.incrementAndGet();
                              return new KeyValueScan.Pair(key, key);
                            })
                        .toList()),
            List.of(0, 1, 2),
            StoreKeys.all(),
            limit,
            10)
        .toCompletableFuture()
        .join()
        .stream()
        .map(pair -> Ints.fromByteArray(pair.key()))
        .toList();
  }

  @Test
  void aPageIsInOrderHoweverItsKeysAreSpreadAndLittleMoreIsRead() {
    for (IntUnaryOperator spread :
        List.<IntUnaryOperator>of(
            key -> key % 3, key -> key < 500 ? 1 : key % 3, key -> key / 35 % 3)) {
      read.set(0);
      assertThat(first(100, 10_000, spread)).isEqualTo(IntStream.range(0, 100).boxed().toList());
      assertThat(read.get()).isLessThan(200);
    }
  }

  @Test
  void rangeShorterThanAPageIsReturnedInFull() {
    assertThat(first(100, 30, key -> key % 3)).hasSize(30);
  }
}
