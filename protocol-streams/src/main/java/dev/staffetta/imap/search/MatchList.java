package dev.staffetta.imap.search;

import java.util.AbstractList;
import java.util.BitSet;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * Ascending sequence numbers, at two bits for each message from the first to the last. Immutable.
 */
final class MatchList extends AbstractList<Integer> implements RandomAccess {
  private final int offset;
  private final int[] words;

  /** How many bits are set before each word; the extra last entry is the size. */
  private final int[] counts;

  /** Lists each bit's index plus an offset. */
  MatchList(BitSet bits, int offset) {
    long[] longs = bits.toLongArray();
    this.offset = offset;
    this.words = new int[2 * longs.length];
    this.counts = new int[words.length + 1];
    for (int i = 0; i < words.length; i++) {
      words[i] = (int) (longs[i / 2] >>> (i % 2 * Integer.SIZE));
      counts[i + 1] = counts[i] + Integer.bitCount(words[i]);
    }
  }

  @Override
  public int size() {
    return counts[words.length];
  }

  @Override
  public Integer get(int index) {
    Objects.checkIndex(index, size());
    int low = index / Integer.SIZE;
    int high = counts[low + 1] > index ? low + 1 : words.length;
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (counts[middle] <= index) {
        low = middle;
      } else {
        high = middle;
      }
    }
    int word = words[low];
    for (int i = counts[low]; i < index; i++) {
      word &= word - 1;
    }
    return offset + low * Integer.SIZE + Integer.numberOfTrailingZeros(word);
  }
}
