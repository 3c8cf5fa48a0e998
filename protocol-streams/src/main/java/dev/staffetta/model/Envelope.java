package dev.staffetta.model;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The sender and recipients of a message (RFC 5321 2.3.1), with the options that the sender
 * requested.
 *
 * @param reversePath empty: the null sender {@code <>}
 * @param recipients at least one, each once
 * @param isJunk whether it goes to Junk where it is delivered here
 * @param wantedBy recipients for whom it does not all the same
 * @param dmarcFailure empty: it passed, or DMARC does not apply to it
 */
public record Envelope(
    Optional<MailAddress> reversePath,
    List<MailAddress> recipients,
    EnvelopeOptions options,
    boolean isJunk,
    Set<MailAddress> wantedBy,
    Optional<DmarcFailure> dmarcFailure,
    AuthorAuthentication author) {
  public Envelope {
    recipients = List.copyOf(recipients);
    wantedBy = Set.copyOf(wantedBy);
  }

  /** Of a message that nobody takes for junk. */
  public Envelope(
      Optional<MailAddress> reversePath, List<MailAddress> recipients, EnvelopeOptions options) {
    this(
        reversePath,
        recipients,
        options,
        false,
        Set.of(),
        Optional.empty(),
        AuthorAuthentication.NONE);
  }

  /** Of a sender who asked for nothing. */
  public Envelope(Optional<MailAddress> reversePath, List<MailAddress> recipients) {
    this(reversePath, recipients, EnvelopeOptions.NONE);
  }

  /** The same, to go to Junk. */
  public Envelope asJunk() {
    return asJunkExcept(Set.of());
  }

  /** The same, to go to Junk for all but these recipients. */
  public Envelope asJunkExcept(Set<MailAddress> wanting) {
    return new Envelope(reversePath, recipients, options, true, wanting, dmarcFailure, author);
  }

  /** The same, with what DMARC found. */
  public Envelope with(Optional<DmarcFailure> failure) {
    return new Envelope(reversePath, recipients, options, isJunk, wantedBy, failure, author);
  }

  /** The same, with what SPF and DKIM say of its From. */
  public Envelope with(AuthorAuthentication found) {
    return new Envelope(reversePath, recipients, options, isJunk, wantedBy, dmarcFailure, found);
  }

  /** Whether it goes to Junk for one of its recipients. */
  public boolean isJunkFor(MailAddress recipient) {
    return isJunk && !wantedBy.contains(recipient);
  }
}
