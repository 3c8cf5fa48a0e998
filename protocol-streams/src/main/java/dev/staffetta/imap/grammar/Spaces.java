package dev.staffetta.imap.grammar;

import org.apache.pekko.util.ByteString;

/**
 * Removes the extra spaces that some clients put into a command although the grammar does not allow
 * them.
 */
final class Spaces {
  private Spaces() {}

  /**
   * A command, or its start up to a literal's announcement, with one space where several stand and
   * with none at its end or just within parentheses: {@code STORE 1 FLAGS (\Seen)} for {@code STORE
   * 1 FLAGS ( \Seen )}. Strings stay as they are, and so does a command in which one is none.
   */
  static ByteString withoutSuperfluous(ByteString command) {
    byte[] bytes = command.toArrayUnsafe();
    ImapReader reader = new ImapReader(bytes, NameEncoding.UTF8);
    byte[] kept = new byte[bytes.length];
    int length = 0;
    boolean isListOpened = false;
    while (!reader.atEnd()) {
      int from = reader.place();
      boolean isSpace = reader.isNext(' ');
      int to;
      if (isSpace) {
        to = from + 1;
        while (reader.take(' ')) {
          // One is kept, or none.
        }
        if (isListOpened || reader.isNext(')') || reader.atEnd()) {
          to = from;
        }
      } else {
        isListOpened = reader.isNext('(');
        try {
          skipToken(reader);
        } catch (SyntaxException e) {
          return command;
        }
        to = reader.place();
      }
      System.arraycopy(bytes, from, kept, length, to - from);
      length += to - from;
    }
    return ByteString.fromArray(kept, 0, length);
  }

  /** Goes over a string, or over one octet of what is none. */
  private static void skipToken(ImapReader reader) throws SyntaxException {
    if (reader.atLastAnnouncement()) {
      reader.skipRest();
    } else if (reader.isNext('"') || reader.isNext('{')) {
      reader.string();
    } else {
      reader.back(reader.place() + 1);
    }
  }
}
