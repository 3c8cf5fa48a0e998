package dev.staffetta.imap.grammar;

import java.util.Optional;
import java.util.Set;

/**
 * How the result of a SEARCH is to be returned.
 *
 * @param isExtended by an ESEARCH response (RFC 4731)
 * @param isSaved whether {@code $} is to name it from now on (RFC 5182 2.1)
 * @param partial the part of what was found that is to be told; never with ALL (RFC 9394 3.1)
 */
public record SearchOptions(
    boolean isExtended, boolean isSaved, Set<Return> returned, Optional<PartialRange> partial) {
  /** RFC 3501's SEARCH response. */
  public static final SearchOptions PLAIN =
      new SearchOptions(false, false, Set.of(), Optional.empty());

  /** An ESEARCH response with all that was found. */
  public static final SearchOptions ALL =
      new SearchOptions(true, false, Set.of(Return.ALL), Optional.empty());

  /** What an ESEARCH response holds (RFC 4731 3.1). */
  public enum Return {
    MIN,
    MAX,
    ALL,
    COUNT
  }

  public SearchOptions {
    returned = Set.copyOf(returned);
  }

  /** Whether nothing is told, as when the result is only saved (RFC 5182 2.1). */
  public boolean isSilent() {
    return isExtended && returned.isEmpty() && partial.isEmpty();
  }
}
