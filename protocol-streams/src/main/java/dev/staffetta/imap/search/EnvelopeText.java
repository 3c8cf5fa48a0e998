package dev.staffetta.imap.search;

import dev.staffetta.core.mime.EncodedWords;
import dev.staffetta.core.mime.HeaderAddress;
import dev.staffetta.core.mime.MessageSummary;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.ports.cache.HeaderCache;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** An envelope field that SEARCH can match, in the form held by the header cache. */
enum EnvelopeText {
  SUBJECT,
  FROM,
  TO,
  CC,
  BCC,
  MESSAGE_ID,
  IN_REPLY_TO,
  DATE;

  /**
   * The value of a missing field, which is neither folded text nor a date. A scan is limited by
   * memory latency, so the cache holds strings without a wrapper.
   */
  static final String ABSENT = "ABSENT";

  /** The heap overhead of a cached value beyond its characters. */
  private static final int VALUE_OVERHEAD_BYTES = 48;

  HeaderCache.Column<String> column(HeaderCache cache, AccountId account) {
    return cache.column(
        account,
        new HeaderCache.Kind<>(name(), String.class),
        value -> VALUE_OVERHEAD_BYTES + 2 * value.length());
  }

  /** The field's text, case-folded unless it is the date; or {@link #ABSENT}. */
  String of(MessageSummary summary) {
    Optional<String> text =
        switch (this) {
          case SUBJECT -> summary.subject().map(EncodedWords::decode).map(CaseFolder::fold);
          case FROM -> folded(summary.envelope().from());
          case TO -> folded(summary.envelope().to());
          case CC -> folded(summary.envelope().cc());
          case BCC -> folded(summary.envelope().bcc());
          case MESSAGE_ID -> summary.envelope().messageId().map(CaseFolder::fold);
          case IN_REPLY_TO -> summary.envelope().inReplyTo().map(CaseFolder::fold);
          case DATE -> summary.envelope().date();
        };
    return text.orElse(ABSENT);
  }

  private static Optional<String> folded(List<HeaderAddress> addresses) {
    return addresses.isEmpty()
        ? Optional.empty()
        : Optional.of(
            CaseFolder.fold(
                addresses.stream()
                    .map(EnvelopeText::formatAddress)
                    .collect(Collectors.joining(", "))));
  }

  private static String formatAddress(HeaderAddress address) {
    String name = address.name().map(EncodedWords::decode).orElse("");
    String mailbox = EncodedWords.decode(address.mailbox().orElse(""));
    return address.isGroupMark()
        ? mailbox
        : name + " <" + mailbox + "@" + EncodedWords.decode(address.host().orElse("")) + ">";
  }
}
