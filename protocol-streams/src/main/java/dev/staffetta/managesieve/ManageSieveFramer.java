package dev.staffetta.managesieve;

import dev.staffetta.wire.Framer;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Splits client input into commands, each with its literals (RFC 5804 4, literal-c2s).
 *
 * <p>No client waits for permission to send a literal, even one that omits the plus sign of {@code
 * {12+}}. A line ends with CRLF, or with a bare LF as typed by hand. Buffers one command, up to its
 * limit, and the last segment. Not thread-safe.
 */
final class ManageSieveFramer implements Framer<ManageSieveFrame> {
  /** A literal beyond this is not waited for. */
  private static final long MAX_DISCARDED_BYTES = 16L << 20;

  /** How much of the end of a line can be the announcement of a literal, line end included. */
  private static final int LINE_TAIL_LENGTH = 32;

  private static final ByteString LINE_END = ByteString.fromString("\r\n");

  /**
   * How long commands may be from here on.
   *
   * @param octets literals included
   */
  record Limit(int octets) implements Mode {}

  private int limit;

  /** What came and is not looked at yet; no LF stands before {@link #scanned}. */
  private ByteString buffer = ByteString.emptyByteString();

  private int scanned;

  /** What came of the command before. */
  private ByteString command = ByteString.emptyByteString();

  /** Octets of a literal that are still to come. */
  private long literal;

  /** Whether the command is too long, and only its end is looked for. */
  private boolean isDropping;

  /**
   * @param limit of a command in octets, until a mode says otherwise
   */
  ManageSieveFramer(int limit) {
    this.limit = limit;
  }

  @Override
  public void offer(ByteString bytes) {
    buffer = buffer.concat(bytes);
  }

  @Override
  public Optional<ManageSieveFrame> poll() {
    while (true) {
      takeLiteral();
      int lineFeed = literal > 0 ? -1 : buffer.indexOf((byte) '\n', scanned);
      if (lineFeed < 0) {
        awaitMore();
        return Optional.empty();
      }
      boolean endsWithCr = lineFeed > 0 && buffer.apply(lineFeed - 1) == '\r';
      ByteString line = buffer.take(endsWithCr ? lineFeed - 1 : lineFeed);
      drop(lineFeed + 1);
      literal = announced(line);
      if (literal > MAX_DISCARDED_BYTES) {
        return Optional.of(new ManageSieveFrame.OversizedLiteral());
      } else if (literal < 0) {
        literal = 0;
        add(line);
        return Optional.of(finished());
      }
      add(line.concat(LINE_END));
    }
  }

  private void takeLiteral() {
    if (literal > 0) {
      ByteString part = buffer.take((int) Math.min(literal, buffer.size()));
      literal -= part.size();
      drop(part.size());
      add(part.compact());
    }
  }

  /** Adds to the command, unless that makes it too long. */
  private void add(ByteString part) {
    isDropping |= command.size() + part.size() + literal > limit;
    command = isDropping ? ByteString.emptyByteString() : command.concat(part);
  }

  private ManageSieveFrame finished() {
    ManageSieveFrame frame =
        isDropping
            ? new ManageSieveFrame.TooLong()
            : new ManageSieveFrame.Complete(command.compact());
    command = ByteString.emptyByteString();
    isDropping = false;
    return frame;
  }

  /** The line has not ended yet: keeps of it what is needed, and not the segment it came with. */
  private void awaitMore() {
    isDropping |= command.size() + buffer.size() > limit;
    if (isDropping) {
      command = ByteString.emptyByteString();
      buffer = buffer.takeRight(LINE_TAIL_LENGTH);
    }
    buffer = buffer.compact();
    scanned = buffer.size();
  }

  private void drop(int octets) {
    buffer = buffer.drop(octets);
    scanned = 0;
  }

  /** How large the literal is that a line announces at its end; -1: it announces none. */
  private static long announced(ByteString line) {
    int at = line.size() - 1;
    if (at < 0 || line.apply(at) != '}') {
      return -1;
    }
    at -= at > 0 && line.apply(at - 1) == '+' ? 2 : 1;
    long size = 0;
    long power = 1;
    int lastDigit = at;
    while (at >= 0 && line.apply(at) >= '0' && line.apply(at) <= '9') {
      size = Math.min(size + power * (line.apply(at) - '0'), Integer.MAX_VALUE);
      power = Math.min(power * 10, Integer.MAX_VALUE);
      at--;
    }
    return at >= 0 && at < lastDigit && line.apply(at) == '{' ? size : -1;
  }

  @Override
  public void mode(Mode mode) {
    if (!(mode instanceof Limit changed)) {
      throw new IllegalArgumentException("not a ManageSieve framing mode: " + mode);
    }
    limit = changed.octets();
  }

  @Override
  public void reset() {
    buffer = ByteString.emptyByteString();
    scanned = 0;
    command = ByteString.emptyByteString();
    literal = 0;
    isDropping = false;
  }
}
