package dev.staffetta.imap.sort;

import com.google.common.collect.Streams;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.ports.cache.HeaderCache;
import dev.staffetta.ports.remote.QueryReader;
import dev.staffetta.ports.remote.QueryWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What threading needs of a message's content.
 *
 * @param subject the sort key of the base subject
 * @param references the ids of its ancestors, with its parent last
 */
record ThreadFields(
    SortValue sent, String subject, boolean isReply, Optional<String> id, List<String> references) {
  /** The fields of a content that is gone. */
  static final ThreadFields NONE =
      new ThreadFields(SortValue.NO_SENT_DATE, "", false, Optional.empty(), List.of());

  /** The heap of a small object, or of a string without its characters. */
  private static final int OVERHEAD_BYTES = 48;

  static ThreadFields of(SortableMessage message, Optional<String> id, List<String> references) {
    BaseSubject subject = message.subject();
    return new ThreadFields(
        SortValue.of(message, SortKey.Criterion.DATE),
        SortableMessage.collationKey(subject.text()),
        subject.isReply(),
        id,
        references);
  }

  static ThreadFields withoutIds(SortableMessage message) {
    return of(message, Optional.empty(), List.of());
  }

  static HeaderCache.Column<ThreadFields> column(HeaderCache cache, AccountId account) {
    return cache.column(
        account, new HeaderCache.Kind<>("THREAD", ThreadFields.class), ThreadFields::sizeInBytes);
  }

  ThreadFields withReferences(List<String> ancestors) {
    return new ThreadFields(sent, subject, isReply, id, List.copyOf(ancestors));
  }

  int sizeInBytes() {
    return Streams.concat(Stream.of(subject), id.stream(), references.stream())
            .mapToInt(text -> OVERHEAD_BYTES + 2 * text.length())
            .sum()
        + 2 * OVERHEAD_BYTES;
  }

  static ThreadFields read(QueryReader in) {
    return new ThreadFields(
        SortValue.read(in),
        in.text(),
        in.flag(),
        in.optional(QueryReader::text),
        in.list(QueryReader::text));
  }

  QueryWriter write(QueryWriter out) {
    sent.write(out);
    return out.text(subject)
        .flag(isReply)
        .optional(id, QueryWriter::text)
        .list(references, QueryWriter::text);
  }
}
