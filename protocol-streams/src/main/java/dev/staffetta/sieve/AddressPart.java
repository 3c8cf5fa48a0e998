package dev.staffetta.sieve;

import java.util.Locale;
import java.util.Optional;

/** What a test looks at of an address (RFC 5228 2.7.4, RFC 5233 4). */
enum AddressPart {
  ALL,
  LOCALPART,
  DOMAIN,
  /** What stands before the detail. */
  USER,
  /** What the reader gave to somebody: {@code shop} in {@code alice+shop@example.com}. */
  DETAIL;

  private static final char SEPARATOR = '+';

  /** Takes the tag that says it. */
  static AddressPart of(SieveArguments arguments) throws SieveSyntaxException {
    arguments.requireExtension(":user", SieveExtension.SUBADDRESS);
    arguments.requireExtension(":detail", SieveExtension.SUBADDRESS);
    return arguments
        .oneOf(":all", ":localpart", ":domain", ":user", ":detail")
        .map(tag -> valueOf(tag.substring(1).toUpperCase(Locale.ROOT)))
        .orElse(ALL);
  }

  /**
   * That part of an address; empty: it has none, which is no empty text.
   *
   * <p>Of what lacks a half, and so is no address, only the whole can be looked at.
   */
  Optional<String> of(String localPart, String domain) {
    if (localPart.isEmpty() || domain.isEmpty()) {
      return this == ALL ? Optional.of(localPart + domain) : Optional.empty();
    }
    int detail = localPart.indexOf(SEPARATOR);
    return switch (this) {
      case ALL -> Optional.of(localPart + "@" + domain);
      case LOCALPART -> Optional.of(localPart);
      case DOMAIN -> Optional.of(domain);
      case USER -> Optional.of(detail < 0 ? localPart : localPart.substring(0, detail));
      case DETAIL -> detail < 0 ? Optional.empty() : Optional.of(localPart.substring(detail + 1));
    };
  }
}
