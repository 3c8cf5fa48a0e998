package dev.staffetta.sieve;

import java.util.Optional;

/** A string normalized for comparison by a {@link SieveComparator}. Immutable. */
final class CaseFoldedText {
  private final String text;

  /** Where in the text each octet was before; empty: where it is. */
  private final Optional<int[]> origins;

  /**
   * @param origins not to be changed any more; one more than there are octets
   */
  CaseFoldedText(String text, Optional<int[]> origins) {
    this.text = text;
    this.origins = origins;
  }

  /** A text of which every octet is still in its place. */
  static CaseFoldedText same(String text) {
    return new CaseFoldedText(text, Optional.empty());
  }

  String text() {
    return text;
  }

  /** Where an octet, or the end, was in the text before. */
  int origin(int at) {
    return origins.map(places -> places[at]).orElse(at);
  }

  /** Where the character behind this one begins: for most comparators, every octet is one. */
  int afterCharacter(int at) {
    int next = at + 1;
    while (origins.isPresent() && next < text.length() && origin(next) == origin(at)) {
      next++;
    }
    return next;
  }
}
