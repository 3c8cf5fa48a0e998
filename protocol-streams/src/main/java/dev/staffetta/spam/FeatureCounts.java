package dev.staffetta.spam;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * For each feature, the number of spam and ham messages it occurred in, and when it was last seen.
 * Sorted by feature key; immutable.
 */
final class FeatureCounts {

  static final FeatureCounts NONE = new Builder(0).build();

  /** So that a model takes 1.8 MB at most, and less than 2 where it is stored. */
  static final int MAX_FEATURES = 160_000;

  /** Room that is made at once, so that not every lesson has to make some. */
  private static final int SIZE_AFTER_EVICTION = MAX_FEATURES - MAX_FEATURES / 16;

  /** Days that a feature outlives for each more mail that had it. */
  private static final int RETENTION_DAYS_PER_MESSAGE = 30;

  private static final int MAX_RETENTION_DAYS = 50 * RETENTION_DAYS_PER_MESSAGE;

  /** About so many lie in one of the equal stretches that all keys are divided into. */
  private static final int KEYS_PER_RANGE = 4;

  /** Steps from this size down reach all but the longest stretches' ends. */
  private static final int FIRST_STEP = 4;

  /** Key, junk mails and good mails, from the high bits down: one read of the memory has all. */
  private final long[] entries;

  /** Days since 1970. */
  private final char[] days;

  /** Where the keys of each stretch begin, and behind them where the last ends. */
  private final int[] starts;

  private FeatureCounts(long[] entries, char[] days) {
    this.entries = entries;
    this.days = days;
    this.starts = findStarts();
  }

  /** Takes features in the order of their keys. Of one thread. */
  static final class Builder {
    private final long[] entries;
    private final char[] days;
    private int size;

    Builder(int most) {
      entries = new long[most];
      days = new char[most];
    }

    /** Numbers are cut to what fits; a feature of no mail is left out. */
    void add(int key, int junk, int good, int day) {
      int mails = (cut(junk) << Character.SIZE) | cut(good);
      if (mails != 0) {
        entries[size] = ((long) key << Integer.SIZE) | Integer.toUnsignedLong(mails);
        days[size++] = cut(day);
      }
    }

    /** Those of others between two places, as they are. */
    private void addAll(FeatureCounts others, int from, int to) {
      System.arraycopy(others.entries, from, entries, size, to - from);
      System.arraycopy(others.days, from, days, size, to - from);
      size += to - from;
    }

    private static char cut(int number) {
      return (char) Math.max(0, Math.min(number, Character.MAX_VALUE));
    }

    /** Nothing is added afterwards. */
    FeatureCounts build() {
      return size == entries.length
          ? new FeatureCounts(entries, days)
          : new FeatureCounts(Arrays.copyOf(entries, size), Arrays.copyOf(days, size));
    }
  }

  /** Each of these keys, ascending, once. */
  static FeatureCounts ofOne(int[] keys, boolean isJunk, int day) {
    Builder counts = new Builder(keys.length);
    for (int key : keys) {
      counts.add(key, isJunk ? 1 : 0, isJunk ? 0 : 1, day);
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
    return days[at];
  }

  /**
   * Where each of some features is; negative: it is not there.
   *
   * <p>A model is too large for a processor's cache, and a search waits for the memory at each
   * step. So each step is made for all keys before the next, and their waits overlap.
   */
  int[] find(int... wanted) {

    int[] places = placesFor(wanted);
    for (int i = 0; i < wanted.length; i++) {
      places[i] = isAt(places[i], wanted[i]) ? places[i] : -1;
    }
    return places;
  }

  /** Adds in how many junk and good mails each of some features was. */
  void count(int[] wanted, int[] junk, int[] good) {
    if (size() == 0) {
      return;
    }
    int[] places = placesFor(wanted);
    for (int i = 0; i < wanted.length; i++) {
      if (isAt(places[i], wanted[i])) {
        junk[i] += junk(places[i]);
        good[i] += good(places[i]);
      }
    }
  }

  /** Where each key is, or would be. */
  private int[] placesFor(int[] wanted) {
    int[] places = new int[wanted.length];
    for (int i = 0; i < wanted.length; i++) {
      places[i] = starts[stretch(wanted[i], starts.length - 1)];
    }
    for (int step = FIRST_STEP; step > 0 && size() > 0; step /= 2) {
      for (int i = 0; i < wanted.length; i++) {
        // By arithmetic: a branch would wait for what is read.
        int next = Math.min(places[i] + step, size());
        int isBelow = (int) (((long) key(next - 1) - wanted[i]) >> (Long.SIZE - 1));
        places[i] += (next - places[i]) & isBelow;
      }
    }
    for (int i = 0; i < wanted.length; i++) {
      if (places[i] < size() && key(places[i]) < wanted[i]) {
        // No entry is that of no mail, so this is never found.
        long entry = (long) wanted[i] << Integer.SIZE;
        int end = starts[stretch(wanted[i], starts.length - 1) + 1];
        places[i] = -1 - Arrays.binarySearch(entries, places[i], end, entry);
      }
    }
    return places;
  }

  private boolean isAt(int place, int key) {
    return place < size() && key(place) == key;
  }

  private int[] findStarts() {
    int stretches = size() / KEYS_PER_RANGE + 1;
    int[] found = new int[stretches + 1];
    for (int at = 0; at < size(); at++) {
      found[stretch(key(at), stretches) + 1]++;
    }
    for (int i = 0; i < stretches; i++) {
      found[i + 1] += found[i];
    }
    return found;
  }

  private static int stretch(int key, int stretches) {
    return (int) ((((long) key - Integer.MIN_VALUE) * stretches) >> Integer.SIZE);
  }

  /** Those of these keys, which ascend. */
  FeatureCounts of(int[] wanted) {
    Builder found = new Builder(wanted.length);
    for (int at : find(wanted)) {
      if (at >= 0) {
        found.add(key(at), junk(at), good(at), day(at));
      }
    }
    return found.build();
  }

  /** These and others together; the oldest and rarest go where there are too many. */
  FeatureCounts plus(FeatureCounts others) {
    return combined(others, 1).trimmed();
  }

  /** These without others; what was forgotten meanwhile stays so. */
  FeatureCounts minus(FeatureCounts others) {
    return combined(others, -1);
  }

  /** The others are few, so all between them is copied as it is. */
  private FeatureCounts combined(FeatureCounts others, int sign) {
    int[] keys = new int[others.size()];
    Arrays.setAll(keys, others::key);
    int[] places = placesFor(keys);
    long added = IntStream.range(0, keys.length).filter(i -> !isAt(places[i], keys[i])).count();
    Builder all = new Builder(size() + (int) added);
    int copied = 0;
    for (int i = 0; i < keys.length; i++) {
      int at = places[i];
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

  /** Each number divided by so many; what was rarer is forgotten. */
  FeatureCounts dividedBy(int by) {
    Builder less = new Builder(size());
    for (int at = 0; at < size(); at++) {
      less.add(key(at), junk(at) / by, good(at) / by, day(at));
    }
    return less.build();
  }

  private FeatureCounts trimmed() {
    if (size() <= MAX_FEATURES) {
      return this;
    }
    int[] sorted = new int[size()];
    Arrays.setAll(sorted, this::lastDay);
    Arrays.sort(sorted);
    int limit = sorted[size() - SIZE_AFTER_EVICTION];
    // Of those that are worth as much as the limit, as many as there is room for.
    int atLimit = SIZE_AFTER_EVICTION;
    for (int i = size() - 1; i >= 0 && sorted[i] > limit; i--) {
      atLimit--;
    }
    Builder kept = new Builder(SIZE_AFTER_EVICTION);
    for (int at = 0; at < size(); at++) {
      int last = lastDay(at);
      if (last > limit || (last == limit && atLimit-- > 0)) {
        kept.add(key(at), junk(at), good(at), day(at));
      }
    }
    return kept.build();
  }

  /** Until when a feature is worth its room. */
  private int lastDay(int at) {
    return day(at)
        + Math.min(MAX_RETENTION_DAYS, RETENTION_DAYS_PER_MESSAGE * (junk(at) + good(at)));
  }
}
