package dev.staffetta.imap.grammar;

import dev.staffetta.imap.SequenceSet;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/**
 * An APPEND command up to a message literal (RFC 3501 6.3.11), which may be one of several (RFC
 * 3502 6.3.11); or the same part of a REPLACE command (RFC 8508 3).
 *
 * @param replaced the message that goes when this one is there (RFC 8508 3.2)
 * @param flags names
 * @param internalDate empty: now
 */
public record AppendStart(
    String tag,
    Optional<Replaced> replaced,
    String mailbox,
    Set<String> flags,
    Optional<Instant> internalDate,
    Form form) {
  /**
   * A message of the selected mailbox.
   *
   * @param number its sequence number or UID, or {@link SequenceSet#STAR}
   */
  public record Replaced(boolean byUid, long number) {}

  /** As what a message comes. */
  public enum Form {
    LITERAL(""),
    /** It may hold NUL (RFC 3516 4.4). */
    LITERAL8(""),
    /** A literal8 in parentheses: its header may be in UTF-8 (RFC 6855 4). */
    UTF8(")");

    private final String behind;

    Form(String behind) {
      this.behind = behind;
    }
  }

  /** Whether the message may hold NUL. */
  public boolean isBinary() {
    return form != Form.LITERAL;
  }

  /**
   * Whether the command ends with this message.
   *
   * @param line what stands behind it
   */
  public boolean endsWith(ByteString line) {
    return line.utf8String().equals(form.behind);
  }

  /** What the bytes of a command up to a literal's announcement are. */
  public sealed interface Reading {}

  /** An APPEND whose message is the literal announced. */
  public record MessageNext(AppendStart append) implements Reading {}

  /** An APPEND that is none. */
  public record Wrong(Parsed.Bad bad) implements Reading {}

  /** Another command, or one of these with the mailbox's name as the literal. */
  public record OtherLiteral() implements Reading {}

  /**
   * Reads a command up to and with the announcement of a literal, without its superfluous spaces if
   * need be.
   *
   * @param bytes as far as they came, earlier literals included
   */
  public static Reading read(ByteString bytes, NameEncoding names) {
    Reading reading = readExactly(bytes, names);
    if (reading instanceof MessageNext) {
      return reading;
    }
    Reading again = readExactly(Spaces.withoutSuperfluous(bytes), names);
    return again instanceof Wrong ? reading : again;
  }

  /**
   * Reads what stands between this message and the next of the same command.
   *
   * @param line up to and with the announcement of the literal that is the next message
   */
  public Reading next(ByteString line) {
    Reading reading = nextExactly(line);
    if (reading instanceof MessageNext) {
      return reading;
    }
    Reading again = nextExactly(Spaces.withoutSuperfluous(line));
    return again instanceof Wrong ? reading : again;
  }

  private Reading nextExactly(ByteString line) {
    ImapReader reader = new ImapReader(line.toArrayUnsafe(), NameEncoding.UTF8);
    try {
      if (form == Form.UTF8) {
        reader.expect(')');
      }
      if (replaced.isPresent()) {
        throw new SyntaxException("REPLACE takes one message");
      }
      return message(tag, replaced, mailbox, reader);
    } catch (SyntaxException e) {
      return new Wrong(new Parsed.Bad(Optional.of(tag), e.getMessage()));
    }
  }

  private static Reading readExactly(ByteString bytes, NameEncoding names) {
    ImapReader reader = new ImapReader(bytes.toArrayUnsafe(), names);
    Optional<String> tag = Optional.empty();
    try {
      String name = reader.tag();
      reader.space();
      boolean byUid = reader.takeWord("UID ");
      boolean isReplace = reader.takeWord("REPLACE ");
      if (!isReplace && (byUid || !reader.takeWord("APPEND "))) {
        return new OtherLiteral();
      }
      tag = Optional.of(name);
      Optional<Replaced> replaced = Optional.empty();
      if (isReplace) {
        long number = reader.take('*') ? SequenceSet.STAR : reader.number32(1);
        replaced = Optional.of(new Replaced(byUid, number));
        reader.space();
      }
      if (reader.atLastAnnouncement()) {
        return new OtherLiteral();
      }
      return message(name, replaced, ImapNames.mailbox(reader), reader);
    } catch (SyntaxException e) {
      return new Wrong(new Parsed.Bad(tag, e.getMessage()));
    }
  }

  /** What is said of a message before it (RFC 3502 6.3.11, append-message). */
  private static Reading message(
      String tag, Optional<Replaced> replaced, String mailbox, ImapReader reader)
      throws SyntaxException {
    reader.space();
    Set<String> flags = ImapNames.flagsOfNew(reader);
    Optional<Instant> date = Optional.empty();
    if (reader.isNext('"')) {
      date = Optional.of(InternalDate.dateTime(reader));
      reader.space();
    }
    boolean isUtf8 = reader.takeWord("UTF8 (");
    boolean isLiteral8 = reader.take('~');
    if ((isUtf8 && !isLiteral8) || !reader.atLastAnnouncement()) {
      throw new SyntaxException("a message is a literal");
    }
    Form form = isLiteral8 ? Form.LITERAL8 : Form.LITERAL;
    if (isUtf8) {
      form = Form.UTF8;
    }
    return new MessageNext(new AppendStart(tag, replaced, mailbox, flags, date, form));
  }
}
