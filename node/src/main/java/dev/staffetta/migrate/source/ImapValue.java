package dev.staffetta.migrate.source;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * A value of an IMAP response (RFC 9051 4): an atom, a string or a list. NIL is an atom.
 *
 * @param text a character for each byte; empty for a list
 */
record ImapValue(String text, boolean isAtom, List<ImapValue> items) {
  private static final ImapValue NIL = new ImapValue("NIL", true, List.of());
  private static final int MAX_DEPTH = 20;

  /** Parses a response as a list. Its literals must have been replaced by quoted strings. */
  static ImapValue parse(String response) {
    Deque<List<ImapValue>> openLists = new ArrayDeque<>();
    openLists.push(new ArrayList<>());
    int at = 0;
    while (at < response.length()) {
      char c = response.charAt(at++);
      if (c == '(' && openLists.size() < MAX_DEPTH) {
        openLists.push(new ArrayList<>());
      } else if (c == ')' && openLists.size() > 1) {
        closeList(openLists);
      } else if (c == '"') {
        StringBuilder text = new StringBuilder();
        for (; at < response.length() && response.charAt(at) != '"'; at++) {
          at += response.charAt(at) == '\\' && at + 1 < response.length() ? 1 : 0;
          text.append(response.charAt(at));
        }
        at++;
        openLists.element().add(new ImapValue(text.toString(), false, List.of()));
      } else if (c != ' ') {
        int start = at - 1;
        while (at < response.length() && " ()".indexOf(response.charAt(at)) < 0) {
          at++;
        }
        openLists.element().add(new ImapValue(response.substring(start, at), true, List.of()));
      }
    }
    while (openLists.size() > 1) {
      closeList(openLists);
    }
    return new ImapValue("", false, openLists.element());
  }

  private static void closeList(Deque<List<ImapValue>> openLists) {
    List<ImapValue> items = openLists.pop();
    openLists.element().add(new ImapValue("", false, items));
  }

  static String quote(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  long heapBytes() {
    return 80L + text.length() + items.stream().mapToLong(ImapValue::heapBytes).sum();
  }

  /** The list item at an index; NIL if there is none. */
  ImapValue get(int index) {
    return index < items.size() ? items.get(index) : NIL;
  }

  /** The value of a name in a list of names and values; NIL if it is missing. */
  ImapValue get(String name) {
    for (int i = 0; i < items.size(); i += 2) {
      if (items.get(i).is(name)) {
        return get(i + 1);
      }
    }
    return NIL;
  }

  /** The UID of a FETCH or UIDFETCH response (RFC 9586 3.3); 0 if it is neither, or has none. */
  long fetchedUid() {
    if (get(2).is("UIDFETCH")) {
      return SourceText.uid(get(1).text());
    }
    return get(2).is("FETCH") ? SourceText.uid(get(3).get("UID").text()) : 0;
  }

  boolean is(String atom) {
    return isAtom && text.equalsIgnoreCase(atom);
  }

  boolean contains(String atom) {
    return items.stream().anyMatch(item -> item.is(atom));
  }
}
