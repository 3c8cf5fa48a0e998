package dev.staffetta.store.keys;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/** A range of keys, from inclusive to exclusive, ordered by their bytes as unsigned numbers. */
public final class KeyRange {
  private final byte[] fromInclusive;
  private final byte[] toExclusive;

  /** Arrays are not copied and must not change. */
  public KeyRange(byte[] fromInclusive, byte[] toExclusive) {
    this.fromInclusive = fromInclusive;
    this.toExclusive = toExclusive;
  }

  /** Whether {@link #beginningWith} accepts a prefix. */
  public static boolean hasUpperBound(byte[] prefix) {
    return IntStream.range(0, prefix.length).anyMatch(i -> prefix[i] != (byte) 0xFF);
  }

  /** All keys that begin with {@code prefix}, which must contain a byte other than 0xFF. */
  public static KeyRange beginningWith(byte[] prefix) {
    int last = prefix.length - 1;
    while (last >= 0 && prefix[last] == (byte) 0xFF) {
      last--;
    }
    if (last < 0) {
      throw new IllegalArgumentException("a prefix of only 0xFF has no upper bound");
    }
    byte[] end = Arrays.copyOf(prefix, last + 1);
    end[last]++;
    return new KeyRange(prefix, end);
  }

  /** The rest of this range after {@code key}. */
  public KeyRange after(byte[] key) {
    return new KeyRange(Arrays.copyOf(key, key.length + 1), toExclusive);
  }

  /** The keys that are in both ranges; empty if there are none. */
  public Optional<KeyRange> intersect(KeyRange other) {
    byte[] first =
        Arrays.compareUnsigned(fromInclusive, other.fromInclusive) >= 0
            ? fromInclusive
            : other.fromInclusive;
    byte[] end =
        Arrays.compareUnsigned(toExclusive, other.toExclusive) <= 0
            ? toExclusive
            : other.toExclusive;
    return Arrays.compareUnsigned(first, end) < 0
        ? Optional.of(new KeyRange(first, end))
        : Optional.empty();
  }

  /** The inclusive lower bound. */
  public byte[] from() {
    return fromInclusive;
  }

  /** The exclusive upper bound. */
  public byte[] to() {
    return toExclusive;
  }

  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(key, fromInclusive) >= 0
        && Arrays.compareUnsigned(key, toExclusive) < 0;
  }
}
