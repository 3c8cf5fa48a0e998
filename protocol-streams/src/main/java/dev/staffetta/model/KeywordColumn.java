package dev.staffetta.model;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * The keywords of a segment's messages, in which those with the same keywords share them.
 * Immutable.
 */
final class KeywordColumn {
  /** No message has any. */
  static final KeywordColumn NONE = new KeywordColumn(new Keywords[0], 0);

  private final Keywords[] ofEach;
  private final int bytes;

  private KeywordColumn(Keywords[] ofEach, int bytes) {
    this.ofEach = ofEach;
    this.bytes = bytes;
  }

  /** The column of so many messages. */
  static KeywordColumn of(int size, IntFunction<Keywords> column) {
    Map<Keywords, Keywords> met = new HashMap<>();
    Keywords[] result = new Keywords[size];
    for (int i = 0; i < size; i++) {
      result[i] = met.computeIfAbsent(column.apply(i), one -> one);
    }
    return met.keySet().equals(Set.of(Keywords.NONE))
        ? NONE
        : new KeywordColumn(result, met.keySet().stream().mapToInt(Keywords::weightInBytes).sum());
  }

  boolean isEmpty() {
    return ofEach.length == 0;
  }

  Keywords get(int index) {
    return isEmpty() ? Keywords.NONE : ofEach[index];
  }

  /** About how much memory the different sets of keywords take. */
  int weightInBytes() {
    return bytes;
  }
}
