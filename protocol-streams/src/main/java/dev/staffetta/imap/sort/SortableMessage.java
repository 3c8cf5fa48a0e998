package dev.staffetta.imap.sort;

import dev.staffetta.imap.search.CaseFolder;
import dev.staffetta.mime.DateFieldParser;
import dev.staffetta.mime.EncodedWords;
import dev.staffetta.mime.HeaderAddress;
import dev.staffetta.mime.MessageEnvelope;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.Message;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * A message of a mailbox together with the data that sorting depends on.
 *
 * @param summary empty when the content is gone, or nobody asks
 */
record SortableMessage(int sequenceNumber, Message message, Optional<MessageSummary> summary) {
  /** Characters by which texts are told apart. */
  private static final int MAX_COMPARED_CHARACTERS = 300;

  Optional<MessageEnvelope> envelope() {
    return summary.map(MessageSummary::envelope);
  }

  /** When it was sent, or else received (RFC 5256 2.2). */
  Instant sent() {
    return envelope()
        .flatMap(MessageEnvelope::date)
        .flatMap(DateFieldParser::instant)
        .orElse(message.internalDate());
  }

  BaseSubject subject() {
    return BaseSubject.of(envelope().flatMap(MessageEnvelope::subject).orElse(""));
  }

  /** The local part of a field's first address, to be compared; a group's name is one. */
  String localPartKey(Function<MessageEnvelope, List<HeaderAddress>> field) {
    return envelope()
        .flatMap(e -> field.apply(e).stream().findFirst())
        .flatMap(HeaderAddress::mailbox)
        .map(mailbox -> collationKey(EncodedWords.decode(mailbox)))
        .orElse("");
  }

  /** A field's first address as a client shows it, to be compared (RFC 5957 3). */
  String displayNameKey(Function<MessageEnvelope, List<HeaderAddress>> field) {
    return envelope()
        .flatMap(e -> field.apply(e).stream().findFirst())
        .map(
            address ->
                address
                    .name()
                    .or(() -> address.host().map(h -> address.mailbox().orElse("") + "@" + h))
                    .or(address::mailbox)
                    .orElse(""))
        .map(text -> collationKey(EncodedWords.decode(text)))
        .orElse("");
  }

  /**
   * Upper-case, since between the cases of ASCII stand other characters (RFC 5051). No more than
   * the start: it is kept of all messages at once.
   */
  static String collationKey(String text) {
    String start = text.substring(0, Math.min(text.length(), MAX_COMPARED_CHARACTERS));
    return CaseFolder.fold(start).toUpperCase(Locale.ROOT);
  }
}
