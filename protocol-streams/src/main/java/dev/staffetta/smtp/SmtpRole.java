package dev.staffetta.smtp;

/** The role of an SMTP listener. */
public enum SmtpRole {
  /** Takes mail for local domains from anyone (RFC 5321). */
  RECEIVE,
  /**
   * Takes mail for local domains from an MTA in front, and replies for each recipient (RFC 2033).
   */
  LMTP,
  /** Takes mail from the owners of accounts (RFC 6409). */
  SUBMISSION
}
