package dev.staffetta.model;

/** The protocol by which a user accesses an account. The web pages use JMAP. */
public enum MailProtocol {
  IMAP,
  POP3,
  SMTP,
  JMAP
}
