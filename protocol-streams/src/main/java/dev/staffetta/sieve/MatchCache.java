package dev.staffetta.sieve;

import java.util.HashMap;
import java.util.Map;

/**
 * What one execution has prepared for matching, so that a script with many body tests converts the
 * body once. Not thread-safe.
 */
final class MatchCache {
  /** Shorter texts are converted again. */
  private static final int MIN_CACHED_LENGTH = 1024;

  private static final int MAX_CACHED_OCTETS = 8 * SieveLimits.MAX_BODY_SIZE;

  private record Key(String text, SieveComparator comparator) {}

  private final Map<String, String> octets = new HashMap<>();
  private final Map<Key, CaseFoldedText> folded = new HashMap<>();
  private long cachedOctets;

  /** A text of the body in UTF-8. */
  String octets(String text, SieveExecution run) throws SieveRuntimeException {
    if (!octets.containsKey(text)) {
      run.chargeOctets(text.length());
      octets.put(text, OctetStrings.of(text));
    }
    return octets.get(text);
  }

  CaseFoldedText fold(String value, SieveComparator comparator, SieveExecution run)
      throws SieveRuntimeException {
    Key key = new Key(value, comparator);
    boolean isLong = value.length() >= MIN_CACHED_LENGTH;
    if (isLong && folded.containsKey(key)) {
      run.chargeOctets(value.length() / WildcardPattern.OCTETS_PER_SEARCH_STEP);
      return folded.get(key);
    }
    run.chargeOctets(value.length() + 1);
    CaseFoldedText text = comparator.fold(value);
    if (isLong && cachedOctets + text.text().length() <= MAX_CACHED_OCTETS) {
      cachedOctets += text.text().length();
      folded.put(key, text);
    }
    return text;
  }
}
