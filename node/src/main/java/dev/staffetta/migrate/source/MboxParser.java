package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.regex.Pattern;

/**
 * Splits an mbox file into messages (RFC 4155), in constant memory.
 *
 * <p>Many files leave "From " in bodies unquoted. So such a line begins a message only if it looks
 * like a separator, and does not lie within a correct {@code Content-Length}.
 */
final class MboxParser {
  private static final byte[] FROM = "From ".getBytes(US_ASCII);
  private static final Pattern AFTER_CONTENT = Pattern.compile("(\\r?\\n)?(From |\\z)");

  /** A separator without the usual date: only a sender, or a date in another form. */
  private static final Pattern LOOSE_SEPARATOR =
      Pattern.compile("From +(-|\\S+@\\S+|MAILER-DAEMON)( *| .*\\d:\\d\\d.*)");

  private static final int MAX_SEPARATOR_LENGTH = 1000;

  private final FileChannel channel;
  private final MboxQuoting quoting;

  /** Stands at the separator line of the next message. */
  private LineInput input;

  MboxParser(FileChannel channel, long offset, MboxQuoting quoting) throws IOException {
    this.channel = channel;
    this.quoting = quoting;
    this.input = open(channel, offset);
  }

  private static LineInput open(FileChannel channel, long offset) throws IOException {
    LineInput opened = new LineInput(Channels.newInputStream(channel.position(offset)), offset);
    opened.advance();
    return opened;
  }

  void seek(long offset) throws IOException {
    if (offset != offset()) {
      input = open(channel, offset);
    }
  }

  boolean hasNext() {
    return input.length() > 0;
  }

  /** Where the next message begins. */
  long offset() {
    return input.position() - input.length();
  }

  /** Writes the next message without its separator, quoting and status fields. */
  MboxStatus next(OutputStream out) throws IOException {
    MboxStatus status = new MboxStatus(input.text());
    boolean isInHeader = true;
    boolean isLineStart = input.endsLine();
    boolean isDropped = !isLineStart;
    long contentEnd = 0;
    // The blank line before a separator is not part of the message.
    ByteArrayOutputStream heldBlank = new ByteArrayOutputStream(2);
    while (input.advance()) {
      if (isLineStart && offset() >= contentEnd && isSeparator(heldBlank.size() > 0)) {
        break;
      }
      if (heldBlank.size() > 0) {
        heldBlank.writeTo(out);
        heldBlank.reset();
      }
      if (isLineStart && input.isBlank()) {
        contentEnd = isInHeader ? contentEnd(status) : contentEnd;
        isInHeader = false;
        input.writeTo(input.position() <= contentEnd ? out : heldBlank, 0);
        continue;
      }
      isDropped = isLineStart ? isInHeader && status.take(input.text()) : isDropped;
      if (!isDropped) {
        input.writeTo(out, isLineStart && isQuoted() ? 1 : 0);
      }
      isLineStart = input.endsLine();
    }
    return status;
  }

  private boolean isSeparator(boolean isAfterBlank) {
    return input.hasAt(0, FROM)
        && input.length() < MAX_SEPARATOR_LENGTH
        && (MboxStatus.isDatedSeparator(input.text())
            || (isAfterBlank && LOOSE_SEPARATOR.matcher(input.text()).matches()));
  }

  private boolean isQuoted() {
    int quotes = 0;
    while (quotes < input.length() && input.at(quotes) == '>') {
      quotes++;
    }
    return quotes > 0
        && input.hasAt(quotes, FROM)
        && (quoting == MboxQuoting.MBOXRD || (quoting == MboxQuoting.MBOXO && quotes == 1));
  }

  /** Where the body ends by its Content-Length; 0 unless a separator or the file's end is there. */
  private long contentEnd(MboxStatus status) throws IOException {
    long end = input.position() + status.contentLength();
    if (status.contentLength() == 0 || end > channel.size()) {
      return 0;
    }
    ByteBuffer following = ByteBuffer.allocate(8);
    int size = Math.max(0, channel.read(following, end));
    return AFTER_CONTENT.matcher(new String(following.array(), 0, size, ISO_8859_1)).lookingAt()
        ? end
        : 0;
  }
}
