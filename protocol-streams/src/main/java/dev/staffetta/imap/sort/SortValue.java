package dev.staffetta.imap.sort;

import dev.staffetta.core.mime.DateFieldParser;
import dev.staffetta.core.mime.MessageEnvelope;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.core.model.Message;
import dev.staffetta.imap.sort.SortKey.Criterion;
import dev.staffetta.ports.cache.HeaderCache;
import dev.staffetta.ports.remote.QueryReader;
import dev.staffetta.ports.remote.QueryWriter;

/** What a message is compared by under one criterion: a number or a text. */
record SortValue(long number, String text) {
  /**
   * A placeholder for the internal date, which cannot be cached because copies of one content may
   * differ in it.
   */
  static final SortValue NO_SENT_DATE = new SortValue(Long.MIN_VALUE, "");

  /** The heap overhead of a cached value beyond its characters. */
  private static final int OVERHEAD_BYTES = 48;

  /** The header cache column for a criterion that depends on the content. */
  static HeaderCache.Column<SortValue> column(
      HeaderCache cache, AccountId account, Criterion criterion) {
    return cache.column(
        account,
        new HeaderCache.Kind<>(criterion.name(), SortValue.class),
        value -> OVERHEAD_BYTES + 2 * value.text.length());
  }

  /**
   * Computes a message's value, which must pass through {@link #orInternalDate} before it is
   * compared.
   */
  static SortValue of(SortableMessage message, Criterion criterion) {
    return switch (criterion) {
      case ARRIVAL -> arrival(message.message());
      case DATE ->
          message
              .envelope()
              .flatMap(MessageEnvelope::date)
              .flatMap(DateFieldParser::instant)
              .map(sent -> new SortValue(sent.getEpochSecond(), ""))
              .orElse(NO_SENT_DATE);
      case SIZE -> new SortValue(message.message().size(), "");
      case SUBJECT -> new SortValue(0, SortableMessage.collationKey(message.subject().text()));
      case CC -> new SortValue(0, message.localPartKey(MessageEnvelope::cc));
      case DISPLAYFROM -> new SortValue(0, message.displayNameKey(MessageEnvelope::from));
      case DISPLAYTO -> new SortValue(0, message.displayNameKey(MessageEnvelope::to));
      case FROM -> new SortValue(0, message.localPartKey(MessageEnvelope::from));
      case TO -> new SortValue(0, message.localPartKey(MessageEnvelope::to));
    };
  }

  static SortValue read(QueryReader in) {
    return new SortValue(in.int64(), in.text());
  }

  void write(QueryWriter out) {
    out.int64(number).text(text);
  }

  /** Substitutes the internal date for a missing sent date (RFC 5256 2.2). */
  SortValue orInternalDate(Message message) {
    return number == NO_SENT_DATE.number ? arrival(message) : this;
  }

  private static SortValue arrival(Message message) {
    return new SortValue(message.internalDate().getEpochSecond(), "");
  }
}
