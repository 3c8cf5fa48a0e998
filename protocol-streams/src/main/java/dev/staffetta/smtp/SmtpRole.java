package dev.staffetta.smtp;

/** The role of an SMTP listener. */
public enum SmtpRole {
  /** Accepts inbound mail for local domains from any client (RFC 5321). */
  RECEIVE,
  /**
   * Accepts mail for local domains from an upstream MTA, and replies for each recipient (RFC 2033).
   */
  LMTP,
  /** Accepts mail from authenticated users (RFC 6409). */
  SUBMISSION
}
