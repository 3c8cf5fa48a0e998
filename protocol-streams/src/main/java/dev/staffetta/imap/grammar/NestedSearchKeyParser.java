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
  /** The kind of a compound key. */
  private enum Kind {
    /** A list of any number of keys, all of which must match. */
    ALL,
    OR,
    NOT
  }

  private record PendingKey(Kind kind, List<SearchKey> keys) {}

  private final ImapTokenizer reader;
  private final Deque<PendingKey> pendingKeys = new ArrayDeque<>();

  NestedSearchKeyParser(ImapTokenizer reader) {
    this.reader = reader;
  }

  /** Parses space-separated keys until no more follow. */
  SearchKey read() throws ImapSyntaxException {
    open(Kind.ALL);
    while (true) {
      SearchKey key = nextLeaf();
      while (!addToInnermost(key)) {
        key = close();
        if (pendingKeys.isEmpty()) {
          return key;
        }
      }
    }
  }

  private void open(Kind kind) {
    pendingKeys.push(new PendingKey(kind, new ArrayList<>()));
  }

  /** Reads the next leaf key, opening any compound keys that precede it. */
  private SearchKey nextLeaf() throws ImapSyntaxException {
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

  /** Adds a key to the innermost open compound key; returns whether that expects another. */
  private boolean addToInnermost(SearchKey key) throws ImapSyntaxException {
    PendingKey innermost = pendingKeys.element();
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

  /** Completes the innermost open compound key and returns it. */
  private SearchKey close() throws ImapSyntaxException {
    PendingKey done = pendingKeys.pop();
    List<SearchKey> keys = done.keys();
    return switch (done.kind()) {
      case NOT -> new SearchKey.Not(keys.get(0));
      case OR -> new SearchKey.Or(keys.get(0), keys.get(1));
      case ALL -> {
        if (!pendingKeys.isEmpty()) {
          reader.expect(')');
        }
        yield keys.size() == 1 ? keys.get(0) : new SearchKey.And(keys);
      }
    };
  }
}
