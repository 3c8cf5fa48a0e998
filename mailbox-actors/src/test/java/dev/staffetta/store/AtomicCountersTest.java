package dev.staffetta.store;

import static dev.staffetta.store.TestStores.await;
import static dev.staffetta.store.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.store.keys.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counters that write batches increment atomically. */
class AtomicCountersTest {
  private static final byte[] KEY = bytes("sum");

  @TempDir Path directory;

  @Test
  void everyBatchAddsItsOwnWhetherItGoesAloneOrWithOthers() {
    try (Store store = TestStores.at(directory).open()) {
      List<CompletionStage<Void>> written = new ArrayList<>();
      for (int i = 1; i <= 500; i++) {
        written.add(store.write(0, WriteBatch.uncheckedBuilder().add(KEY, i).add(KEY, 1).build()));
      }
      written.forEach(TestStores::await);
      assertThat(sum(store)).contains(500L * 501 / 2 + 500);
      assertThat(store.status().get(0).entries()).isLessThan(400);
    }
    try (Store store = TestStores.at(directory).open()) {
      await(store.write(0, WriteBatch.uncheckedBuilder().add(KEY, -125_750).build()));
      assertThat(sum(store)).isEmpty();
      await(store.write(0, WriteBatch.uncheckedBuilder().add(KEY, -7).build()));
      assertThat(sum(store)).contains(-7L);
    }
  }

  private static Optional<Long> sum(Store store) {
    return store.reader(0).get(KEY).map(value -> ByteBuffer.wrap(value).getLong());
  }
}
