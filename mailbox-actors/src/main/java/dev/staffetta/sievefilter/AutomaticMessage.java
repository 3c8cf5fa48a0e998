package dev.staffetta.sievefilter;

import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.sieve.SieveAction;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * A vacation auto-reply or Sieve notification that is ready to be sent.
 *
 * @param kind a sender who had one of this kind lately gets no other
 * @param interval how long ago that must be
 * @param from whose domain signs it
 * @param content names it; the same for the same mail
 * @param message without its Return-Path
 * @param fileCopy where the account gets a copy of it
 */
public record AutomaticMessage(
    String kind,
    Duration interval,
    MailAddress from,
    MailAddress to,
    ContentId content,
    ByteString message,
    Optional<SieveAction.FileInto> fileCopy) {

  /** One of which no copy is filed. */
  public AutomaticMessage(
      String kind,
      Duration interval,
      MailAddress from,
      MailAddress to,
      ContentId content,
      ByteString message) {
    this(kind, interval, from, to, content, message, Optional.empty());
  }

  /** The account's own copy. */
  public SpooledMessage copy() {
    return new InMemoryMessage(content.derived("fcc"), message);
  }
}
