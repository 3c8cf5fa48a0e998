package dev.staffetta.imap.grammar;

import dev.staffetta.ports.Flags;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.Keywords;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Parses mailbox names and flags in a command. */
final class ImapNames {
  private ImapNames() {}

  /** A mailbox's name in Unicode, INBOX in upper case (RFC 3501 5.1). */
  static String mailbox(ImapReader reader) throws SyntaxException {
    return FolderTree.canonical(decoded(reader, reader.astring()));
  }

  /** A mailbox's name or a pattern for names, in Unicode. */
  static String pattern(ImapReader reader) throws SyntaxException {
    return decoded(reader, reader.listMailbox());
  }

  private static String decoded(ImapReader reader, byte[] wire) throws SyntaxException {
    return reader
        .names()
        .decode(wire)
        .orElseThrow(() -> new SyntaxException("a mailbox name is not in " + reader.names()));
  }

  /** A flag-list in parentheses, which may be empty. */
  static Set<String> flagList(ImapReader reader) throws SyntaxException {
    Set<String> flags = new LinkedHashSet<>();
    reader.expect('(');
    if (!reader.take(')')) {
      do {
        flags.add(flag(reader));
      } while (reader.take(' '));
      reader.expect(')');
    }
    return Collections.unmodifiableSet(flags);
  }

  /**
   * The flags of a new message, in parentheses, which some clients write twice, or leave out around
   * system flags; a bare keyword may be the rest of a mailbox's name. Flags that no message can
   * have here, as another server's {@code \Indexed}, are gone over: no mail is left behind for its
   * flags.
   */
  static Set<String> flagsOfNew(ImapReader reader) throws SyntaxException {
    Set<String> flags = new LinkedHashSet<>();
    if (reader.take('(')) {
      while (!reader.take(')')) {
        if (!reader.take(' ') && !reader.take('(')) {
          flagOfNew(reader).ifPresent(flags::add);
        }
      }
      while (reader.take(')')) {
        // The second pair ends.
      }
      reader.space();
    } else if (!reader.takeWord("NIL ")) {
      while (reader.isNext('\\')) {
        flagOfNew(reader).ifPresent(flags::add);
        reader.space();
      }
    }
    return Collections.unmodifiableSet(flags);
  }

  private static Optional<String> flagOfNew(ImapReader reader) throws SyntaxException {
    String word = reader.flagLike();
    return systemFlag(word).or(() -> keyword(word));
  }

  private static Optional<String> keyword(String word) {
    return ImapReader.isAtom(word) && word.length() <= Keywords.MAX_LENGTH
        ? Optional.of(word)
        : Optional.empty();
  }

  private static Optional<String> systemFlag(String name) {
    return Flags.SYSTEM_NAMES.stream().filter(name::equalsIgnoreCase).findFirst();
  }

  /** Flags with spaces between, without parentheses (RFC 3501 9, store-att-flags). */
  static Set<String> flags(ImapReader reader) throws SyntaxException {
    Set<String> flags = new LinkedHashSet<>();
    do {
      flags.add(flag(reader));
    } while (reader.take(' '));
    return Collections.unmodifiableSet(flags);
  }

  /** A flag; a system flag in the case in which the RFC writes it. */
  private static String flag(ImapReader reader) throws SyntaxException {
    if (!reader.take('\\')) {
      return reader.atom();
    }
    String name = "\\" + reader.atom();
    if (name.toUpperCase(Locale.ROOT).equals("\\RECENT")) {
      throw new SyntaxException("\\Recent is the server's to set (RFC 3501 2.3.2)");
    }
    return systemFlag(name).orElse(name);
  }
}
