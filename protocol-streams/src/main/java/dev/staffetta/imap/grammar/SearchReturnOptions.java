package dev.staffetta.imap.grammar;

import java.util.Optional;
import java.util.Set;

/**
 * How the result of a SEARCH is to be returned.
 *
 * @param isExtended whether to use an ESEARCH response (RFC 4731)
 * @param isSaved whether to save the result as {@code $} (RFC 5182 2.1)
 * @param partial the range of the results to return; never with ALL (RFC 9394 3.1)
 */
public record SearchReturnOptions(
    boolean isExtended,
    boolean isSaved,
    Set<ResultOption> returned,
    Optional<PartialRange> partial) {
  /** RFC 3501's SEARCH response. */
  public static final SearchReturnOptions PLAIN =
      new SearchReturnOptions(false, false, Set.of(), Optional.empty());

  /** An ESEARCH response with all matches. */
  public static final SearchReturnOptions ALL =
      new SearchReturnOptions(true, false, Set.of(ResultOption.ALL), Optional.empty());

  /** What an ESEARCH response holds (RFC 4731 3.1). */
  public enum ResultOption {
    MIN,
    MAX,
    ALL,
    COUNT
  }

  public SearchReturnOptions {
    returned = Set.copyOf(returned);
  }

  /** Whether no result is returned, as when it is only saved (RFC 5182 2.1). */
  public boolean isSilent() {
    return isExtended && returned.isEmpty() && partial.isEmpty();
  }
}
