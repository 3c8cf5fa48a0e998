package dev.staffetta.store.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionEpochTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 9})
  void anEpochIsTheCountAfterThePartitionsLastSplit(int initial) {
    int[] epochs = new int[100];
    for (int count = initial; count < epochs.length; count++) {
      PartitionLayout layout = new PartitionLayout(initial, count);
      assertThat(IntStream.range(0, count).map(layout::epochOf).toArray())
          .isEqualTo(Arrays.copyOf(epochs, count));
      epochs[layout.nextToSplit()] = count + 1;
      epochs[count] = count + 1;
    }
  }
}
