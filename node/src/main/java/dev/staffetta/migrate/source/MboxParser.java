package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;

/**
 * Splits an mbox file into messages (RFC 4155), in constant memory.
 *
 * <p>A line begins a message if {@link MboxSeparator} says so, unless it lies within a correct
 * {@code Content-Length} or between two delimiters of a multipart body.
 */
final class MboxParser {
  private static final byte[] FROM = "From ".getBytes(US_ASCII);
  private static final byte[] TRIMMED_FROM = "From".getBytes(US_ASCII);
  private static final byte[] DASHES = "--".getBytes(US_ASCII);
  private static final Pattern AFTER_CONTENT = Pattern.compile("(\\r?\\n)?(From |\\z)");
  private static final Pattern SECOND_SEPARATOR = Pattern.compile("\\A>?From [^:\\n][^\\n]*\\n");
  private static final Pattern LEGACY_SEPARATOR =
      Pattern.compile("From +(-|\\S+@\\S+|MAILER-DAEMON)( *| .*\\d:\\d\\d.*)");

  private static final int HEADER_LOOKAHEAD_BYTES = 8 * 1024;
  private static final int DELIMITER_LOOKAHEAD_BYTES = 8 * 1024 * 1024;

  /**
   * A message that was read.
   *
   * @param hash of its content, without Gmail's labels, which change
   */
  record Parsed(MboxStatus status, long hash) {}

  private final FileChannel channel;
  private final MboxQuoting quoting;
  private final boolean isLegacy;
  private final LongConsumer ambiguousLineListener;
  private final MboxSeparator firstSeparatorForm;

  /** The input, positioned at the separator line of the next message. */
  private LineInput input;

  /**
   * Opens a parser.
   *
   * @param ambiguousLineListener receives the offset of each line that stays in a body but might be
   *     a separator
   */
  static MboxParser open(
      FileChannel channel, MboxQuoting quoting, LongConsumer ambiguousLineListener)
      throws IOException {
    return new MboxParser(channel, quoting, false, ambiguousLineListener);
  }

  /** Splits and hashes as release 0.2.0 did, to recognize what that imported. */
  static MboxParser openLegacy(FileChannel channel, MboxQuoting quoting) throws IOException {
    return new MboxParser(channel, quoting, true, offset -> {});
  }

  private MboxParser(
      FileChannel channel,
      MboxQuoting quoting,
      boolean isLegacy,
      LongConsumer ambiguousLineListener)
      throws IOException {
    this.channel = channel;
    this.quoting = quoting;
    this.isLegacy = isLegacy;
    this.ambiguousLineListener = ambiguousLineListener;
    String start = peek(0, HEADER_LOOKAHEAD_BYTES);
    this.input = lines(start.length() - start.stripLeading().length());
    this.firstSeparatorForm =
        MboxSeparator.of(input.length() < MboxSeparator.MAX_LENGTH ? input.text() : "");
  }

  void seek(long offset) throws IOException {
    if (offset != offset()) {
      input = lines(offset);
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
  Parsed next(OutputStream out) throws IOException {
    MessageReader message = new MessageReader(out);
    message.read();
    return new Parsed(message.status, message.hasher.hash().asLong());
  }

  private LineInput lines(long offset) throws IOException {
    LineInput opened = new LineInput(new ChannelInput(channel, offset), offset);
    opened.advance();
    return opened;
  }

  private String peek(long offset, int size) throws IOException {
    return new String(new ChannelInput(channel, offset).readNBytes(size), ISO_8859_1);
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

  /** Reads one message, up to the next separator. */
  private final class MessageReader extends OutputStream {
    private final OutputStream out;
    private final MboxStatus status = new MboxStatus(input.text());
    private final Hasher hasher = Hashing.murmur3_128().newHasher();
    private boolean isInHeader = true;
    private boolean isHashed = true;

    /** The blank line before a separator is not part of the message. */
    private String heldBlankLine = "";

    /** The offset where the body ends according to Content-Length; 0 if unknown. */
    private long contentEnd;

    private Optional<String> boundary = Optional.empty();
    private boolean isInPart;

    /** Where the current MIME part ends, if that had to be looked up. */
    private long partEnd;

    MessageReader(OutputStream out) {
      this.out = out;
    }

    void read() throws IOException {
      boolean isLineStart = input.endsLine();
      boolean isDropped = !isLineStart;
      boolean isFirstLine = true;
      while (input.advance()) {
        if (isFirstLine && input.isBlank() && !isLegacy && isBeforeHeader()) {
          continue;
        }
        isFirstLine = false;
        if (isLineStart && isSeparator()) {
          return;
        }
        if (!heldBlankLine.isEmpty()) {
          write(heldBlankLine.getBytes(US_ASCII));
          heldBlankLine = "";
        }
        if (isLineStart && input.isBlank()) {
          readBlank();
          continue;
        }
        OptionalInt joined = joinedSeparator();
        if (joined.isPresent()) {
          endWithinLine(joined.getAsInt());
          return;
        }
        if (isLineStart) {
          isDropped = isInHeader && status.take(input.text());
          isHashed = isLegacy || !isInHeader || !status.isInGmailLabels();
          followParts();
        }
        if (!isDropped) {
          input.writeTo(this, isLineStart && isQuoted() ? 1 : 0);
        }
        isLineStart = input.endsLine();
      }
    }

    /** Some programs put an empty line between the separator and the header. */
    private boolean isBeforeHeader() throws IOException {
      return HeaderHeuristic.score(following().stripLeading()) >= 2;
    }

    private String following() throws IOException {
      return peek(input.position(), HEADER_LOOKAHEAD_BYTES);
    }

    private boolean isSeparator() throws IOException {
      if (!input.hasAt(0, TRIMMED_FROM) || input.length() >= MboxSeparator.MAX_LENGTH) {
        return false;
      }
      String line = input.text();
      boolean isAfterBlank = !heldBlankLine.isEmpty();
      if (isLegacy) {
        return offset() >= contentEnd
            && (MboxStatus.isDatedSeparator(line)
                || (isAfterBlank && LEGACY_SEPARATOR.matcher(line).matches()));
      }
      if (!MboxSeparator.isCandidate(line)) {
        return false;
      }
      MboxSeparator form = MboxSeparator.of(line);
      if (isInHeader && form == MboxSeparator.OTHER) {
        return false;
      }
      int score = followingScore(isAfterBlank && form == firstSeparatorForm);
      boolean separates = form.separates(firstSeparatorForm, score, isAfterBlank);
      if (separates && offset() >= contentEnd && !isWithinPart()) {
        return true;
      }
      if (separates || score >= 2 || (form == MboxSeparator.DATED && offset() >= contentEnd)) {
        ambiguousLineListener.accept(offset());
      }
      return false;
    }

    private int followingScore(boolean allowsBlank) throws IOException {
      String text = SECOND_SEPARATOR.matcher(following()).replaceFirst("");
      int score = HeaderHeuristic.score(text);
      return score == 0
              && allowsBlank
              && HeaderHeuristic.score(text.stripLeading()) == HeaderHeuristic.CERTAIN
          ? HeaderHeuristic.CERTAIN
          : score;
    }

    /**
     * Whether a delimiter of this message is still to come. A truncated message has none, and a
     * later message with the same boundary names it in its header first.
     */
    private boolean isWithinPart() throws IOException {
      if (!isInPart || offset() < partEnd) {
        return isInPart;
      }
      long limit = input.position() + DELIMITER_LOOKAHEAD_BYTES;
      LineInput ahead = lines(offset());
      while (ahead.advance() && ahead.position() < limit) {
        String line = ahead.text();
        if (line.contains(boundary.orElseThrow())) {
          if (isDelimiter(line, "") || isDelimiter(line, "--")) {
            partEnd = ahead.position();
            return true;
          }
          if (line.contains("=")) {
            return false;
          }
        }
      }
      return false;
    }

    private void followParts() {
      if (boundary.isPresent() && input.hasAt(0, DASHES)) {
        String line = input.text();
        isInPart = isDelimiter(line, "") || (isInPart && !isDelimiter(line, "--"));
      }
    }

    private boolean isDelimiter(String line, String suffix) {
      return line.stripTrailing().equals("--" + boundary.orElseThrow() + suffix);
    }

    /**
     * The index of a separator within the line, where files without a last line end were joined.
     */
    private OptionalInt joinedSeparator() throws IOException {
      int last = input.length() - 2;
      last -= last > 0 && input.at(last) == '\r' ? 1 : 0;
      if (isLegacy
          || isInHeader
          || offset() < contentEnd
          || last < FROM.length
          || !(input.at(last) == ' ' || (input.at(last) >= '0' && input.at(last) <= '9'))) {
        return OptionalInt.empty();
      }
      String line = input.text();
      int index = line.lastIndexOf("From ");
      boolean isJoined =
          index > 0
              && line.length() - index < MboxSeparator.MAX_LENGTH
              && (" \t\"'".indexOf(line.charAt(index - 1)) < 0)
              && !line.substring(0, index).matches("[> ]+")
              && (firstSeparatorForm == MboxSeparator.DATED
                  || firstSeparatorForm == MboxSeparator.BARE)
              && MboxSeparator.of(line.substring(index)) == firstSeparatorForm
              && HeaderHeuristic.score(following()) == HeaderHeuristic.CERTAIN
              && !isWithinPart();
      return isJoined ? OptionalInt.of(index) : OptionalInt.empty();
    }

    private void endWithinLine(int index) throws IOException {
      String rest = input.text().substring(0, index).replace(DecodedFile.BYTE_ORDER_MARK, "");
      if (!rest.isEmpty()) {
        write((rest + "\n").getBytes(ISO_8859_1));
      }
      seek(offset() + index);
    }

    private void readBlank() throws IOException {
      if (isInHeader) {
        contentEnd = contentEnd();
        boundary = status.boundary();
        isInHeader = false;
        isHashed = true;
      }
      if (input.position() <= contentEnd) {
        input.writeTo(this, 0);
      } else {
        heldBlankLine = input.length() == 1 ? "\n" : "\r\n";
      }
    }

    /**
     * The end of the body according to Content-Length; 0 unless a separator or the end of the file
     * is there.
     */
    private long contentEnd() throws IOException {
      long end = input.position() + status.contentLength();
      return status.contentLength() > 0
              && end <= channel.size()
              && AFTER_CONTENT.matcher(peek(end, 8)).lookingAt()
          ? end
          : 0;
    }

    @Override
    public void write(int octet) throws IOException {
      write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      if (isHashed) {
        hasher.putBytes(bytes, from, length);
      }
      out.write(bytes, from, length);
    }
  }
}
