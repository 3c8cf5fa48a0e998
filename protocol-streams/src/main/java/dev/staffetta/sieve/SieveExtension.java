package dev.staffetta.sieve;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An extension that a script must require before using it (RFC 5228 2.10.5), named as in the RFCs.
 */
enum SieveExtension {
  FILEINTO("fileinto"),
  REJECT("reject"),
  EREJECT("ereject"),
  ENVELOPE("envelope"),
  ENCODED_CHARACTER("encoded-character"),
  VACATION("vacation"),
  VACATION_SECONDS("vacation-seconds"),
  SUBADDRESS("subaddress"),
  COPY("copy"),
  ASCII_NUMERIC("comparator-i;ascii-numeric"),
  UNICODE_CASEMAP("comparator-i;unicode-casemap"),
  RELATIONAL("relational"),
  REGEX("regex"),
  IMAP4FLAGS("imap4flags"),
  VARIABLES("variables"),
  BODY("body"),
  DATE("date"),
  INDEX("index"),
  MAILBOX("mailbox"),
  SPECIAL_USE("special-use"),
  ENVIRONMENT("environment");

  /** What every script may use, and may require all the same (RFC 5228 6.1). */
  private static final List<String> ALWAYS =
      List.of("comparator-i;octet", "comparator-i;ascii-casemap");

  private final String capability;

  SieveExtension(String capability) {
    this.capability = capability;
  }

  /** As {@code require} names it. */
  String capability() {
    return capability;
  }

  /** All names, but for those that need not be required. */
  static List<String> capabilities() {
    return Arrays.stream(values()).map(SieveExtension::capability).toList();
  }

  /** The extension of that name, which is case-sensitive (RFC 5228 6); empty: there is none. */
  static Optional<SieveExtension> named(String capability) {
    return Arrays.stream(values()).filter(e -> e.capability.equals(capability)).findFirst();
  }

  /** Whether a name may be required and changes nothing. */
  static boolean isBuiltIn(String capability) {
    return ALWAYS.contains(capability);
  }
}
