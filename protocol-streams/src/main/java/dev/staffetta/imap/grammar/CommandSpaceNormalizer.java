package dev.staffetta.imap.grammar;

import org.apache.pekko.util.ByteString;

/**
 * Removes the extra spaces that some clients put into a command although the grammar does not allow
 * them.
 */
final class CommandSpaceNormalizer {
  private CommandSpaceNormalizer() {}

  /**
   * Collapses runs of spaces in a command, or in its start up to a literal's announcement, and
   * removes spaces at its end and just inside parentheses. Strings are not changed. A command with
   * a malformed string is returned as it is.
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
          // Skip the run of spaces; at most one is kept.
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

  /** Skips a whole string, or else a single octet. */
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
