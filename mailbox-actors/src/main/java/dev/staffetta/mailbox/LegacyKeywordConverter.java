package dev.staffetta.mailbox;

import dev.staffetta.model.FlagSet;
import dev.staffetta.model.Keywords;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.SystemFlags;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Converts keywords from an earlier storage format, in which they were bits above the system flags,
 * indexed by position in the mailbox's keyword list. The bits are resolved to names with the list
 * as it was at that time.
 */
final class LegacyKeywordConverter {
  private LegacyKeywordConverter() {}

  /** The same flags, their keywords by name. */
  static FlagSet named(FlagSet flags, List<String> list) {
    long bits = flags.system() >>> SystemFlags.SYSTEM_FLAGS;
    if (bits == 0) {
      return flags;
    }
    List<String> names =
        IntStream.range(0, list.size())
            .filter(i -> (bits >>> i & 1) != 0)
            .mapToObj(list::get)
            .toList();
    return new FlagSet(flags.system() & (1L << SystemFlags.SYSTEM_FLAGS) - 1, Keywords.of(names));
  }

  /** The same messages, their keywords by name. */
  static List<Message> named(List<Message> messages, List<String> list) {
    return messages.stream().noneMatch(message -> hasFormer(message.flags()))
        ? messages
        : messages.stream()
            .map(message -> message.withFlags(named(message.flagSet(), list), message.modseq()))
            .toList();
  }

  /** The same table; a segment in which nothing is to be changed stays the same object. */
  static MessageTable named(MessageTable table, List<String> list) {
    return MessageTable.ofSegments(
        table.segments().stream().map(segment -> named(segment, list)).toList());
  }

  private static MessageSegment named(MessageSegment segment, List<String> list) {
    long allFlags = 0;
    for (int i = 0; i < segment.size(); i++) {
      allFlags |= segment.flags(i);
    }
    return hasFormer(allFlags)
        ? MessageSegment.of(
            named(IntStream.range(0, segment.size()).mapToObj(segment::get).toList(), list))
        : segment;
  }

  private static boolean hasFormer(long flags) {
    return flags >>> SystemFlags.SYSTEM_FLAGS != 0;
  }
}
