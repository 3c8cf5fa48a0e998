package dev.staffetta.store.leveldb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.KeyValueScan;
import java.io.IOException;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Every seek counts as slow here, so that gaps are measured all the time. */
class TombstoneSkippingDatabaseTest {
  private static final long SEED = Long.getLong("seed", 66);
  private static final int KEYS = 60;

  private final Random random = new Random(SEED);
  private final FakeDatabase fake = new FakeDatabase();
  private final Database db = new TombstoneSkippingDatabase(fake, Duration.ZERO);

  @Test
  void aRunOfTombstonesIsNotWalkedOnceForEachKey() throws IOException {
    fake.live.add(10_000);
    for (int key = 0; key < 10_000; key++) {
      assertThat(seek(key)).contains(10_000);
    }
    assertThat(fake.steps).isEqualTo(2 * 10_000);
  }

  @Test
  void aLongLivedCursorDoesNotWalkThemForEachKeyEither() throws IOException {
    IntStream.range(1_000, 2_000).forEach(fake.live::add);

    try (Database.Cursor cursor = db.cursor()) {
      for (int key = 0; key < 1_000; key++) {
        assertThat(cursor.seek(Ints.toByteArray(key)).orElseThrow().key())
            .isEqualTo(Ints.toByteArray(1_000));
        // A snapshot's scan seeks back after each lookup.
        cursor.seek(Ints.toByteArray(1_000 + key));
      }
    }

    assertThat(fake.steps).isLessThanOrEqualTo(2 * 1_000);
  }

  @Test
  void aQueueThatIsAlwaysReadFromItsStartIsWalkedInLinearTime() throws IOException {
    for (int key = 0; key < 1_000; key++) {
      fake.live.add(key);
    }
    for (int key = 0; key < 1_000; key++) {
      assertThat(seek(0)).contains(key);
      LevelDbBatch batch = new LevelDbBatch();
      batch.delete(Ints.toByteArray(key));
      db.write(batch, false);
    }
    assertThat(fake.steps).isLessThanOrEqualTo(2 * 1_000);
  }

  @Test
  void aCursorSeesTheKeysOfItsMomentWhateverOtherThreadsDoMeanwhile() {
    fake.otherThreads = this::interleave;
    for (int i = 0; i < 5_000; i++) {
      randomOperation();
    }
  }

  private void interleave() {
    fake.otherThreads = () -> {};
    for (int i = random.nextInt(4); i > 0; i--) {
      randomOperation();
    }
    fake.otherThreads = this::interleave;
  }

  private void randomOperation() {
    if (!fake.isWriting && random.nextBoolean()) {
      LevelDbBatch batch = new LevelDbBatch();
      batch.put(Ints.toByteArray(random.nextInt(KEYS)), new byte[0]);
      random.ints(8, 0, KEYS).forEach(key -> batch.delete(Ints.toByteArray(key)));
      db.write(batch, false);
      return;
    }
    try (Database.Cursor cursor = db.cursor()) {
      NavigableSet<Integer> expected = fake.keysOfLastCursor;
      for (int key : random.ints(random.nextBoolean() ? 2 : 12, 0, KEYS).toArray()) {
        assertThat(cursor.seek(Ints.toByteArray(key)).map(pair -> Ints.fromByteArray(pair.key())))
            .as("seed %d", SEED)
            .isEqualTo(Optional.ofNullable(expected.ceiling(key)));
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private Optional<Integer> seek(int key) throws IOException {
    try (Database.Cursor cursor = db.cursor()) {
      return cursor.seek(Ints.toByteArray(key)).map(pair -> Ints.fromByteArray(pair.key()));
    }
  }

  /** Has integer keys, of which each absent one is a tombstone. */
  private static final class FakeDatabase implements Database {
    final NavigableSet<Integer> live = new TreeSet<>();

    /** Runs wherever another thread could get in between. */
    Runnable otherThreads = () -> {};

    NavigableSet<Integer> keysOfLastCursor = live;
    boolean isWriting;
    long steps;

    @Override
    public Cursor cursor() {
      otherThreads.run();
      NavigableSet<Integer> keys = new TreeSet<>(live);
      otherThreads.run();
      keysOfLastCursor = keys;
      return new Cursor() {
        @Override
        public Optional<KeyValueScan.Pair> seek(byte[] key) {
          otherThreads.run();
          int from = key.length < Integer.BYTES ? Integer.MAX_VALUE : Ints.fromByteArray(key);
          Optional<Integer> found = Optional.ofNullable(keys.ceiling(from));
          steps += found.orElse(from) - from;
          return found.map(at -> new KeyValueScan.Pair(Ints.toByteArray(at), new byte[0]));
        }

        @Override
        public Optional<KeyValueScan.Pair> next() {
          throw new AssertionError("not used");
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public void write(LevelDbBatch changes, boolean sync) {
      isWriting = true;
      otherThreads.run();
      changes.forEach(
          (key, value) -> live.add(Ints.fromByteArray(key)),
          key -> live.remove(Ints.fromByteArray(key)));
      otherThreads.run();
      isWriting = false;
    }

    @Override
    public Optional<byte[]> get(byte[] key) {
      throw new AssertionError("not used");
    }

    @Override
    public long approximateBytes(KeyRange range) {
      throw new AssertionError("not used");
    }

    @Override
    public void compact(KeyRange range) {}

    @Override
    public void close() {}
  }
}
