package dev.staffetta.imap.grammar;

import dev.staffetta.config.Unicode;
import dev.staffetta.imap.search.SearchKey;
import java.util.ArrayList;
import java.util.List;

/**
 * A search of several mailboxes (RFC 7377 2.1).
 *
 * @param places where; together they are each mailbox once
 */
public record MailboxSearch(List<Place> places, SearchOptions options, SearchKey key) {
  /** In one search: each name is looked up. */
  private static final int MOST_NAMES = 1000;

  /** What a place is (RFC 5465 6, RFC 7377 2.2). */
  public enum Kind {
    SELECTED,
    INBOXES,
    PERSONAL,
    SUBSCRIBED,
    SUBTREE,
    SUBTREE_ONE,
    MAILBOXES;

    private boolean hasNames() {
      return this == SUBTREE || this == SUBTREE_ONE || this == MAILBOXES;
    }
  }

  /**
   * Some mailboxes.
   *
   * @param names none where the kind says it all
   */
  public record Place(Kind kind, List<String> names) {
    public Place {
      names = List.copyOf(names);
    }
  }

  public MailboxSearch {
    places = List.copyOf(places);
  }

  /** Whether it is the selected mailbox alone. */
  public boolean isOfSelected() {
    return places.stream().allMatch(place -> place.kind() == Kind.SELECTED);
  }

  /** All after the word ESEARCH. */
  static MailboxSearch read(ImapReader reader) throws SyntaxException {
    reader.space();
    List<Place> places = new ArrayList<>();
    if (reader.takeWord("IN (")) {
      do {
        places.add(place(reader));
      } while (reader.take(' '));
      reader.expect(')');
      reader.space();
    } else {
      places.add(new Place(Kind.SELECTED, List.of()));
    }
    if (places.stream().mapToInt(place -> place.names().size()).sum() > MOST_NAMES) {
      throw new SyntaxException("a search names at most " + MOST_NAMES + " mailboxes");
    }
    SearchOptions options = SearchOptions.ALL;
    if (reader.takeWord("RETURN ")) {
      options = SearchGrammar.options(reader);
      reader.space();
    }
    if (reader.takeWord("CHARSET ") && !SearchGrammar.knowsCharset(reader)) {
      throw new SyntaxException("searches are in US-ASCII or UTF-8");
    }
    return new MailboxSearch(places, options, SearchGrammar.keys(reader));
  }

  private static Place place(ImapReader reader) throws SyntaxException {
    String name = reader.keyword();
    for (Kind kind : Kind.values()) {
      if (kind.name().replace('_', '-').equals(Unicode.toUpperCase(name))) {
        return new Place(kind, kind.hasNames() ? names(reader) : List.of());
      }
    }
    throw new SyntaxException("ESEARCH knows no mailboxes by the name of " + name);
  }

  private static List<String> names(ImapReader reader) throws SyntaxException {
    List<String> names = new ArrayList<>();
    reader.space();
    if (!reader.take('(')) {
      return List.of(ImapNames.mailbox(reader));
    }
    do {
      names.add(ImapNames.mailbox(reader));
    } while (reader.take(' '));
    reader.expect(')');
    return names;
  }
}
