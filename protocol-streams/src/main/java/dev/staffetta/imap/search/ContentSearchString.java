package dev.staffetta.imap.search;

/**
 * A string to search for in a message's bytes.
 *
 * @param index among those of one search, from 0
 * @param field the name, lower-case, if it is looked for in one field; else empty
 */
record ContentSearchString(int index, Scope where, String field, SubstringMatcher needle) {
  /** Where it may be. */
  enum Scope {
    /** In the value of a field of the message's header (HEADER). */
    FIELD,
    /** In the body: its texts and the messages in it (BODY). */
    BODY,
    /** In the same places, as the user sees them; the needle is folded by {@link AccentFolder}. */
    VISIBLE_BODY,
    /** In the header or the body, fields of parts included (TEXT). */
    ANYWHERE
  }
}
