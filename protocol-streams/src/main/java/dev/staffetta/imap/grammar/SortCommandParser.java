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

  /** Parses the arguments of SORT. */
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
      SortKey.Criterion criterion = enumConstant(SortKey.Criterion.values(), "sort key", reader);
      if (keys.stream().noneMatch(key -> key.by() == criterion)) {
        // A repeated criterion is dropped: it cannot affect the order, and would cost memory for
        // each message.
        keys.add(new SortKey(criterion, isReversed));
      }
    } while (reader.take(' '));
    reader.expect(')');
    reader.space();
    return SearchCommandParser.takeKnownCharset(reader)
        ? new ImapCommand.Sort(byUid, options, keys, SearchCommandParser.keys(reader))
        : new ImapCommand.UnknownCharset(options.isSaved());
  }

  /** Parses the arguments of THREAD. */
  static ImapCommand thread(ImapTokenizer reader, boolean byUid) throws ImapSyntaxException {
    reader.space();
    ThreadAlgorithm algorithm = enumConstant(ThreadAlgorithm.values(), "algorithm", reader);
    reader.space();
    return SearchCommandParser.takeKnownCharset(reader)
        ? new ImapCommand.Threads(byUid, algorithm, SearchCommandParser.keys(reader))
        : new ImapCommand.UnknownCharset(false);
  }

  private static <E extends Enum<E>> E enumConstant(
      E[] constants, String description, ImapTokenizer reader) throws ImapSyntaxException {
    String name = reader.keyword();
    for (E constant : constants) {
      if (constant.name().equals(name)) {
        return constant;
      }
    }
    throw new ImapSyntaxException("unknown " + description + " " + name);
  }
}
