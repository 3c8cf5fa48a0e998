package dev.staffetta.imap.grammar;

import dev.staffetta.imap.sort.SortKey;
import dev.staffetta.imap.sort.ThreadAlgorithm;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the arguments of SORT and THREAD: {@code (REVERSE DATE) UTF-8 SINCE 1-Feb-1994} (RFC 5256
 * 5).
 */
final class SortGrammar {
  private SortGrammar() {}

  /** All after the word SORT. */
  static Command sort(ImapReader reader, boolean byUid) throws SyntaxException {
    reader.space();
    SearchOptions options = SearchOptions.PLAIN;
    if (reader.takeWord("RETURN ")) {
      options = SearchGrammar.options(reader);
      reader.space();
    }
    List<SortKey> keys = new ArrayList<>();
    reader.expect('(');
    do {
      boolean isReversed = reader.takeWord("REVERSE ");
      SortKey.By by = one(SortKey.By.values(), "sort key", reader);
      if (keys.stream().noneMatch(key -> key.by() == by)) {
        // A second time it decides nothing, and would be kept of each message again.
        keys.add(new SortKey(by, isReversed));
      }
    } while (reader.take(' '));
    reader.expect(')');
    reader.space();
    return SearchGrammar.knowsCharset(reader)
        ? new Command.Sort(byUid, options, keys, SearchGrammar.keys(reader))
        : new Command.UnknownCharset(options.isSaved());
  }

  /** All after the word THREAD. */
  static Command thread(ImapReader reader, boolean byUid) throws SyntaxException {
    reader.space();
    ThreadAlgorithm algorithm = one(ThreadAlgorithm.values(), "algorithm", reader);
    reader.space();
    return SearchGrammar.knowsCharset(reader)
        ? new Command.Threads(byUid, algorithm, SearchGrammar.keys(reader))
        : new Command.UnknownCharset(false);
  }

  private static <E extends Enum<E>> E one(E[] all, String what, ImapReader reader)
      throws SyntaxException {
    String name = reader.keyword();
    for (E one : all) {
      if (one.name().equals(name)) {
        return one;
      }
    }
    throw new SyntaxException("there is no " + what + " " + name);
  }
}
