package dev.staffetta.spf;

/**
 * Limits on the cost of a check (RFC 7208 4.6.4 and 11.1). A check makes at most 123 DNS queries:
 * for the first record, ten terms with ten hosts each, the client's names with their addresses, and
 * an explanation.
 */
final class SpfLimits {
  /** Mechanisms and modifiers that ask DNS, those of included records among them. */
  static final int MAX_DNS_TERMS = 10;

  /** Of those, how many may be told that there is nothing. */
  static final int MAX_VOID_TERMS = 2;

  /** Hosts of one {@code mx}, more of which are an error; names of a client, more are not seen. */
  static final int MAX_HOSTS = 10;

  /** Characters of a record; what is longer is an error. Large ones in use have some 4,000. */
  static final int MAX_RECORD_LENGTH = 16 * 1024;

  /** Characters of an explanation once its macros are expanded; a longer one is not shown. */
  static final int MAX_EXPLANATION_LENGTH = 400;

  /** Characters of a name in DNS, and of a label in it (RFC 1035 2.3.4). */
  static final int MAX_NAME_LENGTH = 253;

  static final int MAX_LABEL_LENGTH = 63;

  private SpfLimits() {}
}
