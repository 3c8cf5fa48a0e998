package dev.staffetta.migrate.transfer;

import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** An immutable multiset of 64-bit hashes, in eight bytes for each. */
final class HashBag {
  static final HashBag EMPTY = new HashBag(new long[0]);

  private final long[] sorted;

  private HashBag(long[] sorted) {
    this.sorted = sorted;
  }

  /** Leaves out 0, which stands for an unknown fingerprint. */
  static HashBag of(LongStream hashes) {
    long[] all = hashes.filter(hash -> hash != 0).toArray();
    Arrays.sort(all);
    return new HashBag(all);
  }

  int size() {
    return sorted.length;
  }

  boolean contains(long hash) {
    return Arrays.binarySearch(sorted, hash) >= 0;
  }

  int count(long hash) {
    return indexOf(hash, true) - indexOf(hash, false);
  }

  LongStream distinct() {
    return IntStream.range(0, sorted.length)
        .filter(i -> i == 0 || sorted[i - 1] != sorted[i])
        .mapToLong(i -> sorted[i]);
  }

  /** The hashes from one to another, inclusive. */
  LongStream between(long first, long last) {
    return Arrays.stream(sorted, indexOf(first, false), indexOf(last, true));
  }

  HashBag plus(HashBag other) {
    if (other.size() == 0) {
      return this;
    }
    long[] merged = new long[size() + other.size()];
    int left = 0;
    int right = 0;
    for (int i = 0; i < merged.length; i++) {
      boolean takesLeft =
          right == other.size() || (left < size() && sorted[left] <= other.sorted[right]);
      merged[i] = takesLeft ? sorted[left++] : other.sorted[right++];
    }
    return new HashBag(merged);
  }

  /** Where the hash would be inserted, before or after its equals. */
  private int indexOf(long hash, boolean isAfterEquals) {
    int low = 0;
    int high = sorted.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted[middle] < hash || (isAfterEquals && sorted[middle] == hash)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
