package dev.staffetta.imap.grammar;

import org.apache.pekko.util.ByteString;

/**
 * Removes the extra spaces that some clients put into a command although the grammar does not allow
 * them.
 */
final class CommandSpaceNormalizer {
  private CommandSpaceNormalizer() {}

  /**
   * A command, or its start up to a literal's announcement, with one space where several stand and
   * with none at its end or just within parentheses: {@code STORE 1 FLAGS (\Seen)} for {@code STORE
   * 1 FLAGS ( \Seen )}. Strings stay as they are, and so does a command in which one is none.
   */
  static ByteString normalize(ByteString command) {
    byte[] bytes = command.toArrayUnsafe();
    ImapTokenizer reader = new ImapTokenizer(bytes, MailboxNameEncoding.UTF8);
    byte[] kept = new byte[bytes.length];
    int length = 0;
    boolean isListOpened = false;
    while (!reader.atEnd()) {
      int from = reader.position();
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
        } catch (ImapSyntaxException e) {
          return command;
        }
        to = reader.position();
      }
      System.arraycopy(bytes, from, kept, length, to - from);
      length += to - from;
    }
    return ByteString.fromArray(kept, 0, length);
  }

  /** Goes over a string, or over one octet of what is none. */
  private static void skipToken(ImapTokenizer reader) throws ImapSyntaxException {
    if (reader.atLastAnnouncement()) {
      reader.skipRest();
    } else if (reader.isNext('"') || reader.isNext('{')) {
      reader.string();
    } else {
      reader.resetTo(reader.position() + 1);
    }
  }
}
