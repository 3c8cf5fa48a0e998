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
 * @param replaced the message to expunge once the new one is stored (RFC 8508 3.2)
 * @param flags the flag names
 * @param internalDate empty for the current time
 */
public record AppendCommandPrefix(
    String tag,
    Optional<ReplacedMessage> replaced,
    String mailbox,
    Set<String> flags,
    Optional<Instant> internalDate,
    LiteralKind form) {
  /**
   * The message in the selected mailbox that a REPLACE replaces.
   *
   * @param number its sequence number or UID, or {@link SequenceSet#STAR}
   */
  public record ReplacedMessage(boolean byUid, long number) {}

  /** The kind of literal that carries a message. */
  public enum LiteralKind {
    LITERAL(""),
    /** A literal that may contain NUL (RFC 3516 4.4). */
    LITERAL8(""),
    /** A literal8 in parentheses, whose message may have a UTF-8 header (RFC 6855 4). */
    UTF8(")");

    private final String suffix;

    LiteralKind(String suffix) {
      this.suffix = suffix;
    }
  }

  /** Whether the message may hold NUL. */
  public boolean isBinary() {
    return form != LiteralKind.LITERAL;
  }

  /**
   * Whether the command ends with this message.
   *
   * @param line the rest of the line after the literal
   */
  public boolean endsWith(ByteString line) {
    return line.utf8String().equals(form.suffix);
  }

  /** The result of parsing a command up to a literal's announcement. */
  public sealed interface PrefixParseResult {}

  /** An APPEND whose message is the announced literal. */
  public record MessageLiteral(AppendCommandPrefix append) implements PrefixParseResult {}

  /** An APPEND with a syntax error. */
  public record Malformed(ImapParseResult.Bad bad) implements PrefixParseResult {}

  /**
   * The literal is not a message: it belongs to another command, or is the mailbox name of an
   * APPEND or REPLACE.
   */
  public record OtherLiteral() implements PrefixParseResult {}

  /**
   * Parses a command up to and including a literal's announcement, retrying without superfluous
   * spaces if necessary.
   *
   * @param bytes the command received so far, including earlier literals
   */
  public static PrefixParseResult read(ByteString bytes, MailboxNameEncoding nameEncoding) {
    PrefixParseResult result = readExactly(bytes, nameEncoding);
    if (result instanceof MessageLiteral) {
      return result;
    }
    PrefixParseResult retried = readExactly(CommandSpaceNormalizer.normalize(bytes), nameEncoding);
    return retried instanceof Malformed ? result : retried;
  }

  /**
   * Parses the text between this message and the next of the same command.
   *
   * @param line up to and including the announcement of the next message's literal
   */
  public PrefixParseResult next(ByteString line) {
    PrefixParseResult result = nextExactly(line);
    if (result instanceof MessageLiteral) {
      return result;
    }
    PrefixParseResult retried = nextExactly(CommandSpaceNormalizer.normalize(line));
    return retried instanceof Malformed ? result : retried;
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

  private static PrefixParseResult readExactly(ByteString bytes, MailboxNameEncoding nameEncoding) {
    ImapTokenizer reader = new ImapTokenizer(bytes.toArrayUnsafe(), nameEncoding);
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

  /**
   * Parses the flags, date and literal announcement that precede a message (RFC 3502 6.3.11,
   * append-message).
   */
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
