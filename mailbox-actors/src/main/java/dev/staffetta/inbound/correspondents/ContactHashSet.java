package dev.staffetta.inbound.correspondents;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/**
 * A set of {@link ContactHash}s in insertion order. Immutable; an extended set shares what it can
 * with the previous one.
 *
 * <p>A full set evicts an eighth of its entries at once, because eviction scans all of them and
 * would otherwise run on every message of a user who writes to thousands.
 */
final class ContactHashSet implements Iterable<Long> {
  static final ContactHashSet NONE = new ContactHashSet(HashTreePMap.empty(), TreePMap.empty());

  private final PMap<Long, Long> numbers;
  private final TreePMap<Long, Long> byNumber;

  private ContactHashSet(PMap<Long, Long> numbers, TreePMap<Long, Long> byNumber) {
    this.numbers = numbers;
    this.byNumber = byNumber;
  }

  static ContactHashSet of(List<Long> marks) {
    return NONE.with(marks, Integer.MAX_VALUE);
  }

  int size() {
    return numbers.size();
  }

  boolean contains(long mark) {
    return numbers.containsKey(mark);
  }

  @Override
  public Iterator<Long> iterator() {
    return byNumber.values().iterator();
  }

  /** With these behind its own, and at most so many of them all. */
  ContactHashSet with(List<Long> more, int most) {
    PMap<Long, Long> allNumbers = numbers;
    TreePMap<Long, Long> all = byNumber;
    long next = byNumber.isEmpty() ? 0 : byNumber.lastKey() + 1;
    for (long mark : more) {
      if (!allNumbers.containsKey(mark)) {
        allNumbers = allNumbers.plus(mark, next);
        all = all.plus(next, mark);
        next++;
      }
    }
    ContactHashSet marks = new ContactHashSet(allNumbers, all);
    return marks.size() > most ? marks.without(marks.size() - most + most / 8) : marks;
  }

  /** Without so many: one after the other the oldest of whoever has most at that time. */
  private ContactHashSet without(int count) {
    Map<Integer, Integer> held = new HashMap<>();
    forEach(mark -> held.merge(ContactHash.owner(mark), 1, Integer::sum));
    // All who have more than this come down to it, and some of those who then have it lose one
    // more.
    int level = held.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    while (above(level - 1, held) <= count) {
      level--;
    }
    int oneMore = count - above(level, held);
    PMap<Long, Long> fewerNumbers = numbers;
    TreePMap<Long, Long> fewer = byNumber;
    for (Map.Entry<Long, Long> numbered : byNumber.entrySet()) {
      long mark = numbered.getValue();
      int has = held.get(ContactHash.owner(mark));
      if (has > level || (has == level && oneMore-- > 0)) {
        held.put(ContactHash.owner(mark), has - 1);
        fewerNumbers = fewerNumbers.minus(mark);
        fewer = fewer.minus(numbered.getKey());
      }
    }
    return new ContactHashSet(fewerNumbers, fewer);
  }

  /** What is held above a level. */
  private static int above(int level, Map<Integer, Integer> held) {
    return held.values().stream().mapToInt(has -> Math.max(0, has - level)).sum();
  }

  /** Whatever their order. */
  @Override
  public boolean equals(Object other) {
    return other instanceof ContactHashSet marks && numbers.keySet().equals(marks.numbers.keySet());
  }

  @Override
  public int hashCode() {
    return numbers.keySet().hashCode();
  }

  @Override
  public String toString() {
    return byNumber.values().toString();
  }
}
