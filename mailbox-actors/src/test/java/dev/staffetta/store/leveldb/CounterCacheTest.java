package dev.staffetta.store.leveldb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CounterCacheTest {
  private static final byte[] KEY = {1};

  private final CounterCache counters = new CounterCache();

  /** The value that the fake LevelDB returns for every key. */
  private Optional<byte[]> stored = Optional.empty();

  private int reads;

  private static Optional<byte[]> value(int number) {
    return Optional.of(new byte[] {(byte) number});
  }

  private int get(byte[] key) {
    return counters
        .get(
            key,
            () -> {
              reads++;
              return stored;
            })
        .map(value -> (int) value[0])
        .orElse(0);
  }

  private void write(Optional<byte[]> value, Runnable level) {
    counters.write(Map.of(ByteBuffer.wrap(KEY), value), level);
  }

  @Test
  void levelDbIsReadOnceEvenForAnAbsentCounter() {
    assertThat(get(KEY)).isZero();
    assertThat(get(KEY)).isZero();
    write(value(1), () -> stored = value(1));
    assertThat(get(KEY)).isOne();
    write(Optional.empty(), () -> stored = Optional.empty());
    assertThat(get(KEY)).isZero();

    assertThat(reads).isOne();
  }

  @Test
  void readOvertakenByAWriteIsNotCached() {
    counters.get(
        KEY,
        () -> {
          write(value(2), () -> stored = value(2));
          return value(1);
        });

    assertThat(get(KEY)).isEqualTo(2);
  }

  @Test
  void newValueIsVisibleAsSoonAsLevelDbHasIt() {
    write(value(1), () -> stored = value(1));

    write(
        value(2),
        () -> {
          assertThat(get(KEY)).isOne();
          stored = value(2);
          assertThat(get(KEY)).isEqualTo(2);
        });
  }

  @Test
  void counterIsReloadedFromLevelDbAfterAFailedWrite() {
    write(value(1), () -> stored = value(1));

    assertThatIllegalStateException()
        .isThrownBy(
            () ->
                write(
                    value(3),
                    () -> {
                      stored = value(2);
                      throw new IllegalStateException("no room");
                    }));

    assertThat(get(KEY)).isEqualTo(2);
  }

  @Test
  void leastRecentlyUsedCounterIsEvicted() {
    for (int i = 0; i <= CounterCache.MAX_ENTRIES; i++) {
      get(KEY);
      get(ByteBuffer.wrap(new byte[Integer.BYTES]).putInt(i).array());
    }
    assertThat(reads).isEqualTo(CounterCache.MAX_ENTRIES + 2);

    get(new byte[Integer.BYTES]);

    assertThat(reads).isEqualTo(CounterCache.MAX_ENTRIES + 3);
  }
}
