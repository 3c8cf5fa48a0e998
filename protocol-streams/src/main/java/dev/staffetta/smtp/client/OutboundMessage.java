package dev.staffetta.smtp.client;

import dev.staffetta.mime.MessageParser;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.EnvelopeOptions;
import dev.staffetta.model.MailAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * A message to send, and to whom.
 *
 * @param reversePath empty: the null sender
 * @param recipients at least one
 * @param options of the envelope, recipients' ones included
 * @param size in octets
 * @param summary its structure, for what has to be re-encoded
 * @param bytes with CRLF line ends, not dot-stuffed; may be read more than once
 * @param whole the same in one piece, if it is in memory anyway: that is sent at once, which costs
 *     a small message less than a stream does
 * @param isProbe whether the transaction ends after RCPT, whose replies are then the outcomes
 */
public record OutboundMessage(
    Optional<MailAddress> reversePath,
    List<MailAddress> recipients,
    EnvelopeOptions options,
    long size,
    MessageSummary summary,
    Source<ByteString, NotUsed> bytes,
    Optional<ByteString> whole,
    boolean isProbe) {
  public OutboundMessage {
    recipients = List.copyOf(recipients);
  }

  /** A message that is sent. */
  public OutboundMessage(
      Optional<MailAddress> reversePath,
      List<MailAddress> recipients,
      EnvelopeOptions options,
      long size,
      MessageSummary summary,
      Source<ByteString, NotUsed> bytes,
      Optional<ByteString> whole) {
    this(reversePath, recipients, options, size, summary, bytes, whole, false);
  }

  /** Asks whether a server would accept a recipient, from the null sender, and sends nothing. */
  public static OutboundMessage probe(MailAddress recipient) {
    EnvelopeOptions options =
        new EnvelopeOptions(
            false,
            !SmtpCommandWriter.isAscii(recipient),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of());
    return new OutboundMessage(
        Optional.empty(),
        List.of(recipient),
        options,
        0,
        new MessageParser().finish(),
        Source.empty(),
        Optional.of(ByteString.emptyByteString()),
        true);
  }

  /** A message that is read as it is sent. */
  public OutboundMessage(
      Optional<MailAddress> reversePath,
      List<MailAddress> recipients,
      EnvelopeOptions options,
      long size,
      MessageSummary summary,
      Source<ByteString, NotUsed> bytes) {
    this(reversePath, recipients, options, size, summary, bytes, Optional.empty());
  }

  /** A small message, whole in memory. */
  public OutboundMessage(
      Optional<MailAddress> reversePath,
      List<MailAddress> recipients,
      EnvelopeOptions options,
      MessageSummary summary,
      ByteString whole) {
    this(
        reversePath,
        recipients,
        options,
        whole.size(),
        summary,
        Source.single(whole),
        Optional.of(whole));
  }
}
