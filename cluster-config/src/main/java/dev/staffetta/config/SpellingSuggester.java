package dev.staffetta.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests the known name that is closest to a misspelled one. */
final class SpellingSuggester {
  private SpellingSuggester() {}

  /** The known name closest to the given one; empty if none is close. */
  static Optional<String> suggest(String misspelled, Collection<String> known) {
    int maxEdits = Math.max(2, misspelled.length() / 3);
    return known.stream()
        .min(Comparator.comparingInt(name -> editDistance(misspelled, name)))
        .filter(name -> editDistance(misspelled, name) <= maxEdits);
  }

  /** The Levenshtein distance: insertions, deletions and replacements. */
  private static int editDistance(String from, String to) {
    int[] previous = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      previous[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int[] current = new int[to.length() + 1];
      current[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int replaced = previous[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        current[j] = Math.min(replaced, 1 + Math.min(previous[j], current[j - 1]));
      }
      previous = current;
    }
    return previous[to.length()];
  }
}
