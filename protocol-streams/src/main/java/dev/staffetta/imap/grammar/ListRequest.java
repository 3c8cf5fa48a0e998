package dev.staffetta.imap.grammar;

import java.util.List;
import java.util.Set;

/**
 * The arguments of a LIST command (RFC 5258 3).
 *
 * @param isExtended whether the client used anything beyond RFC 3501's LIST
 * @param patterns at least one, with the wildcards {@code *} and {@code %}
 * @param status the STATUS items to return (RFC 5819); may be empty
 */
public record ListRequest(
    boolean isExtended,
    Set<SelectionOption> selection,
    String reference,
    List<String> patterns,
    Set<ListReturnOption> returned,
    Set<StatusItem> status) {
  /** Selects which mailboxes are listed. */
  public enum SelectionOption {
    SUBSCRIBED,
    /** Has no effect, since there are no remote mailboxes. */
    REMOTE,
    RECURSIVEMATCH,
    /** RFC 6154 2. */
    SPECIAL_USE
  }

  /** Selects what is returned for each listed mailbox. */
  public enum ListReturnOption {
    SUBSCRIBED,
    CHILDREN,
    SPECIAL_USE,
    /** RFC 8440 3. */
    MYRIGHTS
  }

  public ListRequest {
    selection = Set.copyOf(selection);
    patterns = List.copyOf(patterns);
    returned = Set.copyOf(returned);
  }

  /** Creates a basic LIST request of RFC 3501. */
  public static ListRequest plain(String reference, String pattern) {
    return new ListRequest(false, Set.of(), reference, List.of(pattern), Set.of(), Set.of());
  }
}
