package dev.staffetta.spam;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * For each feature, the number of spam and ham messages it occurred in, and when it was last seen.
 * Sorted by feature key; immutable.
 */
final class FeatureCounts {

  static final FeatureCounts NONE = new Builder(0).build();

  /**
   * The maximum number of features, which keeps a model within 1.8 MB in memory and under 2 MB in
   * storage.
   */
  static final int MAX_FEATURES = 160_000;

  /**
   * The size to evict down to, which leaves headroom so that not every training sample causes an
   * eviction.
   */
  private static final int SIZE_AFTER_EVICTION = MAX_FEATURES - MAX_FEATURES / 16;

  /** The days that a feature is retained for each message it occurred in. */
  private static final int RETENTION_DAYS_PER_MESSAGE = 30;

  private static final int MAX_RETENTION_DAYS = 50 * RETENTION_DAYS_PER_MESSAGE;

  /** The average number of keys in each of the equal ranges into which the key space is divided. */
  private static final int KEYS_PER_RANGE = 4;

  /**
   * The first step size of the search within a range; halving from here covers all but the longest
   * ranges.
   */
  private static final int FIRST_SEARCH_STEP = 4;

  /**
   * Each entry packs key, spam count and ham count, from the high bits down, so that one memory
   * read gets all three.
   */
  private final long[] entries;

  /** The day each feature was last seen, in days since 1970. */
  private final char[] lastSeenDays;

  /** The index at which each key range starts, followed by the end of the last range. */
  private final int[] rangeStarts;

  private FeatureCounts(long[] entries, char[] lastSeenDays) {
    this.entries = entries;
    this.lastSeenDays = lastSeenDays;
    this.rangeStarts = findStarts();
  }

  /** Collects features in ascending key order. Not thread-safe. */
  static final class Builder {
    private final long[] entries;
    private final char[] lastSeenDays;
    private int size;

    Builder(int capacity) {
      entries = new long[capacity];
      lastSeenDays = new char[capacity];
    }

    /** Adds a feature, clamping its values to 16 bits; a feature with no messages is omitted. */
    void add(int key, int spam, int ham, int day) {
      int packedCounts = (clamp(spam) << Character.SIZE) | clamp(ham);
      if (packedCounts != 0) {
        entries[size] = ((long) key << Integer.SIZE) | Integer.toUnsignedLong(packedCounts);
        lastSeenDays[size++] = clamp(day);
      }
    }

    /** Copies a range of entries unchanged from other counts. */
    private void addAll(FeatureCounts others, int from, int to) {
      System.arraycopy(others.entries, from, entries, size, to - from);
      System.arraycopy(others.lastSeenDays, from, lastSeenDays, size, to - from);
      size += to - from;
    }

    private static char clamp(int number) {
      return (char) Math.max(0, Math.min(number, Character.MAX_VALUE));
    }

    /** Builds the counts; the builder must not be used afterwards. */
    FeatureCounts build() {
      return size == entries.length
          ? new FeatureCounts(entries, lastSeenDays)
          : new FeatureCounts(Arrays.copyOf(entries, size), Arrays.copyOf(lastSeenDays, size));
    }
  }

  /**
   * The counts for a single message.
   *
   * @param keys its feature keys, ascending and distinct
   */
  static FeatureCounts ofOne(int[] keys, boolean isSpam, int day) {
    Builder counts = new Builder(keys.length);
    for (int key : keys) {
      counts.add(key, isSpam ? 1 : 0, isSpam ? 0 : 1, day);
    }
    return counts.build();
  }

  int size() {
    return entries.length;
  }

  int key(int at) {
    return (int) (entries[at] >> Integer.SIZE);
  }

  int junk(int at) {
    return (char) (entries[at] >> Character.SIZE);
  }

  int good(int at) {
    return (char) entries[at];
  }

  int day(int at) {
    return lastSeenDays[at];
  }

  /**
   * Returns the index of each key, or a negative number if it is absent.
   *
   * <p>A model is too large for the CPU cache, so each search step waits for memory. Each step is
   * therefore done for all keys before the next, so that the cache misses overlap.
   */
  int[] find(int... wanted) {

    int[] indexes = insertionPoints(wanted);
    for (int i = 0; i < wanted.length; i++) {
      indexes[i] = isAt(indexes[i], wanted[i]) ? indexes[i] : -1;
    }
    return indexes;
  }

  /** Adds the spam and ham counts of each key to the given arrays. */
  void count(int[] wanted, int[] spam, int[] ham) {
    if (size() == 0) {
      return;
    }
    int[] indexes = insertionPoints(wanted);
    for (int i = 0; i < wanted.length; i++) {
      if (isAt(indexes[i], wanted[i])) {
        spam[i] += junk(indexes[i]);
        ham[i] += good(indexes[i]);
      }
    }
  }

  /** Returns the index of each key, or its insertion point. */
  private int[] insertionPoints(int[] wanted) {
    int[] indexes = new int[wanted.length];
    for (int i = 0; i < wanted.length; i++) {
      indexes[i] = rangeStarts[rangeOf(wanted[i], rangeStarts.length - 1)];
    }
    for (int step = FIRST_SEARCH_STEP; step > 0 && size() > 0; step /= 2) {
      for (int i = 0; i < wanted.length; i++) {
        // Branch-free, because a branch would stall on the memory read.
        int next = Math.min(indexes[i] + step, size());
        int isBelow = (int) (((long) key(next - 1) - wanted[i]) >> (Long.SIZE - 1));
        indexes[i] += (next - indexes[i]) & isBelow;
      }
    }
    for (int i = 0; i < wanted.length; i++) {
      if (indexes[i] < size() && key(indexes[i]) < wanted[i]) {
        // No entry has zero counts, so this value is never found.
        long entry = (long) wanted[i] << Integer.SIZE;
        int end = rangeStarts[rangeOf(wanted[i], rangeStarts.length - 1) + 1];
        indexes[i] = -1 - Arrays.binarySearch(entries, indexes[i], end, entry);
      }
    }
    return indexes;
  }

  private boolean isAt(int index, int key) {
    return index < size() && key(index) == key;
  }

  private int[] findStarts() {
    int rangeCount = size() / KEYS_PER_RANGE + 1;
    int[] found = new int[rangeCount + 1];
    for (int at = 0; at < size(); at++) {
      found[rangeOf(key(at), rangeCount) + 1]++;
    }
    for (int i = 0; i < rangeCount; i++) {
      found[i + 1] += found[i];
    }
    return found;
  }

  private static int rangeOf(int key, int rangeCount) {
    return (int) ((((long) key - Integer.MIN_VALUE) * rangeCount) >> Integer.SIZE);
  }

  /** Returns the counts of only the given keys, which must be ascending. */
  FeatureCounts of(int[] wanted) {
    Builder found = new Builder(wanted.length);
    for (int at : find(wanted)) {
      if (at >= 0) {
        found.add(key(at), junk(at), good(at), day(at));
      }
    }
    return found.build();
  }

  /** Adds other counts, evicting the oldest and rarest features if there are too many. */
  FeatureCounts plus(FeatureCounts others) {
    return combined(others, 1).trimmed();
  }

  /** Subtracts other counts; features evicted in the meantime stay absent. */
  FeatureCounts minus(FeatureCounts others) {
    return combined(others, -1);
  }

  /**
   * Merges other counts with a sign. They are few, so the entries between them are copied in bulk.
   */
  private FeatureCounts combined(FeatureCounts others, int sign) {
    int[] keys = new int[others.size()];
    Arrays.setAll(keys, others::key);
    int[] indexes = insertionPoints(keys);
    long added = IntStream.range(0, keys.length).filter(i -> !isAt(indexes[i], keys[i])).count();
    Builder all = new Builder(size() + (int) added);
    int copied = 0;
    for (int i = 0; i < keys.length; i++) {
      int at = indexes[i];
      boolean isKnown = isAt(at, keys[i]);
      all.addAll(this, copied, at);
      all.add(
          keys[i],
          (isKnown ? junk(at) : 0) + sign * others.junk(i),
          (isKnown ? good(at) : 0) + sign * others.good(i),
          Math.max(isKnown ? day(at) : 0, sign > 0 ? others.day(i) : 0));
      copied = isKnown ? at + 1 : at;
    }
    all.addAll(this, copied, size());
    return all.build();
  }

  /** Divides every count, dropping features whose counts become zero. */
  FeatureCounts dividedBy(int divisor) {
    Builder scaled = new Builder(size());
    for (int at = 0; at < size(); at++) {
      scaled.add(key(at), junk(at) / divisor, good(at) / divisor, day(at));
    }
    return scaled.build();
  }

  private FeatureCounts trimmed() {
    if (size() <= MAX_FEATURES) {
      return this;
    }
    int[] sorted = new int[size()];
    Arrays.setAll(sorted, this::expiryDay);
    Arrays.sort(sorted);
    int cutoffDay = sorted[size() - SIZE_AFTER_EVICTION];
    // Of the features that expire exactly on the cutoff day, keep as many as there is room for.
    int roomAtCutoff = SIZE_AFTER_EVICTION;
    for (int i = size() - 1; i >= 0 && sorted[i] > cutoffDay; i--) {
      roomAtCutoff--;
    }
    Builder kept = new Builder(SIZE_AFTER_EVICTION);
    for (int at = 0; at < size(); at++) {
      int last = expiryDay(at);
      if (last > cutoffDay || (last == cutoffDay && roomAtCutoff-- > 0)) {
        kept.add(key(at), junk(at), good(at), day(at));
      }
    }
    return kept.build();
  }

  /** The day until which a feature is worth keeping. */
  private int expiryDay(int at) {
    return day(at)
        + Math.min(MAX_RETENTION_DAYS, RETENTION_DAYS_PER_MESSAGE * (junk(at) + good(at)));
  }
}
