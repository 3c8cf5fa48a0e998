package dev.staffetta.spf;

import java.util.List;
import java.util.Optional;

/**
 * A parsed SPF record (RFC 7208 3).
 *
 * @param directives in order; the first that matches decides
 * @param redirect whose record holds where none matches (RFC 7208 6.1)
 * @param explanation where the words for who fails are (RFC 7208 6.2)
 */
record SpfRecord(
    List<Directive> directives,
    Optional<SpfMacroString> redirect,
    Optional<SpfMacroString> explanation) {
  /**
   * What is said of whom.
   *
   * @param text as published, for reasons
   */
  record Directive(SpfQualifier qualifier, SpfMechanism mechanism, String text) {}

  SpfRecord {
    directives = List.copyOf(directives);
  }
}
