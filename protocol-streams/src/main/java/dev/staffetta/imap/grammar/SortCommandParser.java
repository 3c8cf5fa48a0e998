package dev.staffetta.imap.grammar;

import dev.staffetta.imap.sort.SortKey;
import dev.staffetta.imap.sort.ThreadAlgorithm;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the arguments of SORT and THREAD: {@code (REVERSE DATE) UTF-8 SINCE 1-Feb-1994} (RFC 5256
 * 5).
 */
final class SortCommandParser {
  private SortCommandParser() {}

  /** All after the word SORT. */
  static ImapCommand sort(ImapTokenizer reader, boolean byUid) throws ImapSyntaxException {
    reader.space();
    SearchReturnOptions options = SearchReturnOptions.PLAIN;
    if (reader.takeWord("RETURN ")) {
      options = SearchCommandParser.options(reader);
      reader.space();
    }
    List<SortKey> keys = new ArrayList<>();
    reader.expect('(');
    do {
      boolean isReversed = reader.takeWord("REVERSE ");
      SortKey.Criterion by = one(SortKey.Criterion.values(), "sort key", reader);
      if (keys.stream().noneMatch(key -> key.by() == by)) {
        // A second time it decides nothing, and would be kept of each message again.
        keys.add(new SortKey(by, isReversed));
      }
    } while (reader.take(' '));
    reader.expect(')');
    reader.space();
    return SearchCommandParser.takeKnownCharset(reader)
        ? new ImapCommand.Sort(byUid, options, keys, SearchCommandParser.keys(reader))
        : new ImapCommand.UnknownCharset(options.isSaved());
  }

  /** All after the word THREAD. */
  static ImapCommand thread(ImapTokenizer reader, boolean byUid) throws ImapSyntaxException {
    reader.space();
    ThreadAlgorithm algorithm = one(ThreadAlgorithm.values(), "algorithm", reader);
    reader.space();
    return SearchCommandParser.takeKnownCharset(reader)
        ? new ImapCommand.Threads(byUid, algorithm, SearchCommandParser.keys(reader))
        : new ImapCommand.UnknownCharset(false);
  }

  private static <E extends Enum<E>> E one(E[] all, String what, ImapTokenizer reader)
      throws ImapSyntaxException {
    String name = reader.keyword();
    for (E one : all) {
      if (one.name().equals(name)) {
        return one;
      }
    }
    throw new ImapSyntaxException("unknown " + what + " " + name);
  }
}
