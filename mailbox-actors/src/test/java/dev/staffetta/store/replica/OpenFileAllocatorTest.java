package dev.staffetta.store.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.staffetta.config.FileDescriptorBudget;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OpenFileAllocatorTest {
  private static final FileDescriptorBudget PACKAGED = new FileDescriptorBudget(65_536, 10_000);
  private final OpenFileAllocator files = new OpenFileAllocator(PACKAGED, 500);

  @Test
  void aNodeThatGrowsWithoutARestartStaysWithinItsLimit() {
    int[] limits = IntStream.range(0, 267).map(i -> files.allocate(i, i + 1)).toArray();

    assertThat(limits).startsWith(500, 500, 500);
    assertThat(total(limits)).isLessThanOrEqualTo(65_536 - 10_000 - 2_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {154, 500})
  void allReplicasGetAnEqualShareAfterARestart(int replicas) {
    int[] limits = IntStream.range(0, replicas).map(i -> files.allocate(i, replicas)).toArray();

    assertThat(limits).containsOnly(limits[0]);
    assertThat(total(limits)).isBetween(PACKAGED.store() / 2, PACKAGED.store());
  }

  @Test
  void aRemovedReplicaReturnsItsShare() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(files.allocate(i, 1)).isEqualTo(500);
      files.release(i);
    }
  }

  @Test
  void aLimitThatCannotWorkIsRefusedWithOneThatWould() {
    OpenFileAllocator few = new OpenFileAllocator(new FileDescriptorBudget(1_024, 10_000), 500);

    few.check(3);
    assertThatThrownBy(() -> few.check(154)).hasMessageContaining("raise it to 42800");
  }

  private static long total(int[] limits) {
    return IntStream.of(limits)
        .map(
            limit ->
                limit + OpenFileAllocator.MIN_REPLICA_FILES - OpenFileAllocator.MIN_LEVELDB_FILES)
        .sum();
  }
}
