package dev.staffetta.imap.session;

import java.util.List;
import java.util.Locale;

/**
 * An extension that a client must enable before the server uses it (RFC 5161 1), identified by its
 * capability.
 */
enum ImapExtension {
  /** Unsolicited FETCH responses include the modseq (RFC 7162 3.1). */
  CONDSTORE("CONDSTORE"),
  /** VANISHED takes the place of EXPUNGE, and FETCH always names the UID (RFC 7162 3.2.3). */
  QRESYNC("QRESYNC"),
  /** Strings, including mailbox names, are in UTF-8 (RFC 6855 3). */
  UTF8("UTF8=ACCEPT"),
  /** Sequence numbers are neither accepted nor sent (RFC 9586 3). */
  UIDONLY("UIDONLY"),
  /** Enables all differences from IMAP4rev1 (RFC 9051 E). */
  IMAP4REV2("IMAP4rev2");

  private final String capability;

  ImapExtension(String capability) {
    this.capability = capability;
  }

  /**
   * Whether this extension is in a list of capabilities.
   *
   * @param capabilities in upper case
   */
  boolean isAmong(List<String> capabilities) {
    return capabilities.contains(capability.toUpperCase(Locale.ROOT));
  }

  /** The name in a CAPABILITY response. */
  @Override
  public String toString() {
    return capability;
  }
}
