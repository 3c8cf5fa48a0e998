package dev.staffetta.imap.sort;

import dev.staffetta.core.mime.EncodedWords;
import dev.staffetta.core.mime.HeaderAddress;
import dev.staffetta.core.mime.MessageEnvelope;
import dev.staffetta.core.mime.MessageSummary;
import dev.staffetta.core.model.Message;
import dev.staffetta.imap.search.CaseFolder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * A message of a mailbox together with the data that sorting depends on.
 *
 * @param summary empty if the content is gone or the summary was not loaded
 */
record SortableMessage(int sequenceNumber, Message message, Optional<MessageSummary> summary) {
  /** Texts are compared only up to this length. */
  private static final int MAX_COMPARED_CHARACTERS = 300;

  Optional<MessageEnvelope> envelope() {
    return summary.map(MessageSummary::envelope);
  }

  BaseSubject subject() {
    return BaseSubject.of(summary.flatMap(MessageSummary::subject).orElse(""));
  }

  /**
   * The sort key for the local part of a field's first address; a group's name counts as a local
   * part.
   */
  String localPartKey(Function<MessageEnvelope, List<HeaderAddress>> field) {
    return envelope()
        .flatMap(e -> field.apply(e).stream().findFirst())
        .flatMap(HeaderAddress::mailbox)
        .map(mailbox -> collationKey(EncodedWords.decode(mailbox)))
        .orElse("");
  }

  /** The sort key for the display name of a field's first address (RFC 5957 3). */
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
   * Returns a text's sort key. It is upper-cased, which matters because punctuation lies between
   * ASCII's two cases (RFC 5051), and truncated, because the keys of all messages are in memory at
   * once.
   */
  static String collationKey(String text) {
    String start = text.substring(0, Math.min(text.length(), MAX_COMPARED_CHARACTERS));
    return CaseFolder.fold(start).toUpperCase(Locale.ROOT);
  }
}
