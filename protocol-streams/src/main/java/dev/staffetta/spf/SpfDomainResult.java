package dev.staffetta.spf;

import java.util.Optional;

/**
 * The result of checking one domain: the sender's, or one that its record refers to.
 *
 * @param explanation where the words for it are; only of a record that decided
 */
record SpfDomainResult(SpfResult result, String reason, Optional<Explanation> explanation) {
  /**
   * @param name of the text
   * @param domain whose record names it
   */
  record Explanation(SpfMacroString name, String domain) {}

  static SpfDomainResult of(SpfResult result, String reason) {
    return new SpfDomainResult(result, reason, Optional.empty());
  }
}
