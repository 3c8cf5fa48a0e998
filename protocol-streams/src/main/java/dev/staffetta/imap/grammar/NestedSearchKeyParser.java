package dev.staffetta.imap.grammar;

import dev.staffetta.imap.search.SearchKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Parses search keys nested to any depth (RFC 9051 9, search-key). Incomplete keys are kept here
 * and not on the thread's stack, because client libraries write a list as {@code OR a OR b OR c …}.
 *
 * <p>Mutable; lives only while one command is parsed.
 */
final class NestedSearchKeyParser {
  /** What waits for keys. */
  private enum Kind {
    /** Takes any number, all of which must hold. */
    ALL,
    OR,
    NOT
  }

  private record PendingKey(Kind kind, List<SearchKey> keys) {}

  private final ImapTokenizer reader;
  private final Deque<PendingKey> open = new ArrayDeque<>();

  NestedSearchKeyParser(ImapTokenizer reader) {
    this.reader = reader;
  }

  /** Keys with spaces between, up to what is none. */
  SearchKey read() throws ImapSyntaxException {
    open(Kind.ALL);
    while (true) {
      SearchKey key = next();
      while (!isTaken(key)) {
        key = close();
        if (open.isEmpty()) {
          return key;
        }
      }
    }
  }

  private void open(Kind kind) {
    open.push(new PendingKey(kind, new ArrayList<>()));
  }

  /** The next key that has no others in it. */
  private SearchKey next() throws ImapSyntaxException {
    while (true) {
      if (reader.take('(')) {
        open(Kind.ALL);
        continue;
      }
      if (reader.take('$')) {
        return new SearchKey.Saved();
      }
      if (reader.isDigitNext() || reader.isNext('*')) {
        return new SearchKey.Numbers(reader.sequenceSet());
      }
      String name = reader.keyword();
      if (!name.equals("OR") && !name.equals("NOT")) {
        return SearchCommandParser.simpleKey(name, reader);
      }
      reader.space();
      open(Kind.valueOf(name));
    }
  }

  /** Gives a key to what waits for it; whether that waits for another one now. */
  private boolean isTaken(SearchKey key) throws ImapSyntaxException {
    PendingKey innermost = open.element();
    innermost.keys().add(key);
    return switch (innermost.kind()) {
      case ALL -> reader.take(' ');
      case NOT -> false;
      case OR -> {
        if (innermost.keys().size() == 1) {
          reader.space();
        }
        yield innermost.keys().size() == 1;
      }
    };
  }

  /** The key that what waited last has become. */
  private SearchKey close() throws ImapSyntaxException {
    PendingKey done = open.pop();
    List<SearchKey> keys = done.keys();
    return switch (done.kind()) {
      case NOT -> new SearchKey.Not(keys.get(0));
      case OR -> new SearchKey.Or(keys.get(0), keys.get(1));
      case ALL -> {
        if (!open.isEmpty()) {
          reader.expect(')');
        }
        yield keys.size() == 1 ? keys.get(0) : new SearchKey.And(keys);
      }
    };
  }
}
