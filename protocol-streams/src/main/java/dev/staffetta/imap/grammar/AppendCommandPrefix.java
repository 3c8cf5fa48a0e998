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
public record AppendCommandPrefix(
    String tag,
    Optional<ReplacedMessage> replaced,
    String mailbox,
    Set<String> flags,
    Optional<Instant> internalDate,
    LiteralKind form) {
  /**
   * A message of the selected mailbox.
   *
   * @param number its sequence number or UID, or {@link SequenceSet#STAR}
   */
  public record ReplacedMessage(boolean byUid, long number) {}

  /** As what a message comes. */
  public enum LiteralKind {
    LITERAL(""),
    /** It may hold NUL (RFC 3516 4.4). */
    LITERAL8(""),
    /** A literal8 in parentheses: its header may be in UTF-8 (RFC 6855 4). */
    UTF8(")");

    private final String behind;

    LiteralKind(String behind) {
      this.behind = behind;
    }
  }

  /** Whether the message may hold NUL. */
  public boolean isBinary() {
    return form != LiteralKind.LITERAL;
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
  public sealed interface PrefixParseResult {}

  /** An APPEND whose message is the literal announced. */
  public record MessageLiteral(AppendCommandPrefix append) implements PrefixParseResult {}

  /** An APPEND that is none. */
  public record Malformed(ImapParseResult.Bad bad) implements PrefixParseResult {}

  /** Another command, or one of these with the mailbox's name as the literal. */
  public record OtherLiteral() implements PrefixParseResult {}

  /**
   * Reads a command up to and with the announcement of a literal, without its superfluous spaces if
   * need be.
   *
   * @param bytes as far as they came, earlier literals included
   */
  public static PrefixParseResult read(ByteString bytes, MailboxNameEncoding names) {
    PrefixParseResult reading = readExactly(bytes, names);
    if (reading instanceof MessageLiteral) {
      return reading;
    }
    PrefixParseResult again = readExactly(CommandSpaceNormalizer.normalize(bytes), names);
    return again instanceof Malformed ? reading : again;
  }

  /**
   * Reads what stands between this message and the next of the same command.
   *
   * @param line up to and with the announcement of the literal that is the next message
   */
  public PrefixParseResult next(ByteString line) {
    PrefixParseResult reading = nextExactly(line);
    if (reading instanceof MessageLiteral) {
      return reading;
    }
    PrefixParseResult again = nextExactly(CommandSpaceNormalizer.normalize(line));
    return again instanceof Malformed ? reading : again;
  }

  private PrefixParseResult nextExactly(ByteString line) {
    ImapTokenizer reader = new ImapTokenizer(line.toArrayUnsafe(), MailboxNameEncoding.UTF8);
    try {
      if (form == LiteralKind.UTF8) {
        reader.expect(')');
      }
      if (replaced.isPresent()) {
        throw new ImapSyntaxException("REPLACE accepts only one message");
      }
      return message(tag, replaced, mailbox, reader);
    } catch (ImapSyntaxException e) {
      return new Malformed(new ImapParseResult.Bad(Optional.of(tag), e.getMessage()));
    }
  }

  private static PrefixParseResult readExactly(ByteString bytes, MailboxNameEncoding names) {
    ImapTokenizer reader = new ImapTokenizer(bytes.toArrayUnsafe(), names);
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
      Optional<ReplacedMessage> replaced = Optional.empty();
      if (isReplace) {
        long number = reader.take('*') ? SequenceSet.STAR : reader.number32(1);
        replaced = Optional.of(new ReplacedMessage(byUid, number));
        reader.space();
      }
      if (reader.atLastAnnouncement()) {
        return new OtherLiteral();
      }
      return message(name, replaced, ImapNameParser.mailbox(reader), reader);
    } catch (ImapSyntaxException e) {
      return new Malformed(new ImapParseResult.Bad(tag, e.getMessage()));
    }
  }

  /** What is said of a message before it (RFC 3502 6.3.11, append-message). */
  private static PrefixParseResult message(
      String tag, Optional<ReplacedMessage> replaced, String mailbox, ImapTokenizer reader)
      throws ImapSyntaxException {
    reader.space();
    Set<String> flags = ImapNameParser.appendFlags(reader);
    Optional<Instant> date = Optional.empty();
    if (reader.isNext('"')) {
      date = Optional.of(ImapDateParser.dateTime(reader));
      reader.space();
    }
    boolean isUtf8 = reader.takeWord("UTF8 (");
    boolean isLiteral8 = reader.take('~');
    if ((isUtf8 && !isLiteral8) || !reader.atLastAnnouncement()) {
      throw new ImapSyntaxException("the message must be a literal");
    }
    LiteralKind form = isLiteral8 ? LiteralKind.LITERAL8 : LiteralKind.LITERAL;
    if (isUtf8) {
      form = LiteralKind.UTF8;
    }
    return new MessageLiteral(new AppendCommandPrefix(tag, replaced, mailbox, flags, date, form));
  }
}
