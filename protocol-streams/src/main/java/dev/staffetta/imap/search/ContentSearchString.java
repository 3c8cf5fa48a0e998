package dev.staffetta.imap.search;

/**
 * A string to search for in a message's content.
 *
 * @param index its zero-based position among the strings of one search
 * @param field the lower-case header field name for {@link Scope#FIELD}; otherwise empty
 */
record ContentSearchString(int index, Scope where, String field, SubstringMatcher needle) {
  /** The parts of a message in which a string is searched for. */
  enum Scope {
    /** In the value of a field of the message's header (HEADER). */
    FIELD,
    /** In the body's text parts and embedded messages (BODY). */
    BODY,
    /** In the body as the user sees it; the needle is folded by {@link AccentFolder}. */
    VISIBLE_BODY,
    /** In the header or the body, fields of parts included (TEXT). */
    ANYWHERE
  }
}
