package dev.staffetta.dmarc;

import java.util.List;
import java.util.stream.Stream;

/**
 * The domains that are authenticated for a message (RFC 9989 3.2.1, authenticated identifiers), as
 * A-labels.
 */
record AuthenticatedIdentifiers(List<String> spf, List<String> dkim) {
  /**
   * What is at stake while an author's policy cannot be read: nothing if that domain or one below
   * it has passed, which satisfies any policy but a strict one.
   */
  DmarcPolicy atStakeFor(String author) {
    return Stream.concat(spf.stream(), dkim.stream())
            .anyMatch(domain -> ("." + domain).endsWith("." + author))
        ? DmarcPolicy.NONE
        : DmarcPolicy.REJECT;
  }
}
