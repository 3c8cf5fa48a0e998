package dev.staffetta.relay.route;

/** The TLS that a message requires in transit, in order of increasing strictness. */
public enum TlsRequirement {
  /** It is a report that has to arrive, whatever anybody asks for (RFC 8460 3). */
  NONE,
  /**
   * It is to arrive whatever the domain publishes, over TLS if that can be had (RFC 8689 4.2.2,
   * TLS-Required: No). What the settings here say holds: they are not the domain's.
   */
  OPTIONAL,
  /** Nothing: it is as the domain publishes and the settings say. */
  AS_PUBLISHED,
  /** It may not be sent without, nor to an unknown server (REQUIRETLS, RFC 8689 4.2.1). */
  VERIFIED;

  /**
   * Whether a connection that was made for this is good enough for a message that asks for that.
   */
  public boolean satisfies(TlsRequirement message) {
    return compareTo(message) >= 0;
  }
}
