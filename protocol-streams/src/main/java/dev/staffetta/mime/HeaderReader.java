package dev.staffetta.mime;

import java.util.Arrays;

/**
 * Streaming header parser that accepts chunks of any size (RFC 5322 2.2). All header parsing uses
 * this class, so that no two components disagree on field boundaries or names.
 *
 * <p>A line ends with CRLF or a bare LF; a line that begins with white space continues the previous
 * field; the first empty line ends the header. Obsolete white space before the colon is accepted
 * (RFC 5322 4.5). Buffers the start of one line. Not thread-safe; one instance per header.
 */
public final class HeaderReader {
  /** What is told of a header. Every byte is told once, in order. */
  public interface Listener {
    /**
     * A line begins that does not belong to the field before.
     *
     * @param name of the field that begins, lower-case; empty: the line is none
     * @param bytes hold, from {@code from} up to {@code to}, the field up to its colon; of a line
     *     that is none, as much as is known. Not to be kept.
     */
    void field(String name, byte[] bytes, int from, int to);

    /** More bytes of the same, with all line ends. */
    default void more(byte[] bytes, int from, int to) {}

    /** The empty line that ends the header. */
    default void end(byte[] bytes, int from, int to) {}

    /** Bytes behind the header. */
    default void body(byte[] bytes, int from, int to) {}
  }

  private enum State {
    LINE_START,
    INSIDE_LINE,
    BODY
  }

  /** No field's name is longer than a line (RFC 5322 2.1.1). */
  private static final int MAX_NAME_LENGTH = 1000;

  private final Listener listener;
  private State place = State.LINE_START;

  /** Whether anything was told. */
  private boolean isBegun;

  /** The beginning of the current line, until it is known what it is. */
  private byte[] held = {};

  private int heldSize;

  /** A reader that tells this listener. */
  public HeaderReader(Listener listener) {
    this.listener = listener;
  }

  /** Whether the header has ended. */
  public boolean isInBody() {
    return place == State.BODY;
  }

  /** The header ends here, though no empty line says so; to be called by the listener. */
  public void endHeader() {
    place = State.BODY;
  }

  /** Takes the bytes from {@code from} up to {@code to} as the next chunk. */
  public void offer(byte[] bytes, int from, int to) {
    int at = from;
    while (at < to) {
      at =
          switch (place) {
            case LINE_START -> beginLine(bytes, at, to);
            case INSIDE_LINE -> goOn(bytes, at, to);
            case BODY -> {
              listener.body(bytes, at, to);
              yield to;
            }
          };
    }
  }

  /** Nothing follows. */
  public void finish() {
    if (heldSize > 0) {
      int size = heldSize;
      heldSize = 0;
      tell("", held, 0, size);
    }
  }

  private int beginLine(byte[] bytes, int from, int to) {
    if (heldSize == 0 && (bytes[from] == ' ' || bytes[from] == '\t')) {
      place = State.INSIDE_LINE;
      if (!isBegun) {
        // There is no field that it could belong to.
        tell("", bytes, from, from);
      }
      return from;
    }
    int limit = Math.min(to, from + MAX_NAME_LENGTH - heldSize);
    int at = OctetSearch.first(':', '\n', bytes, from, limit);
    boolean isKnown = at < limit || at - from == MAX_NAME_LENGTH - heldSize;
    int end = at < limit ? at + 1 : at;
    if (heldSize == 0 && isKnown) {
      tellLine(bytes, from, end);
      return end;
    }
    if (held.length < heldSize + end - from) {
      held = Arrays.copyOf(held, Math.min(MAX_NAME_LENGTH, 2 * (heldSize + end - from)));
    }
    System.arraycopy(bytes, from, held, heldSize, end - from);
    heldSize += end - from;
    if (isKnown) {
      int size = heldSize;
      heldSize = 0;
      tellLine(held, 0, size);
    }
    return end;
  }

  /** Tells a line that is known up to its colon, its end, or the longest name. */
  private void tellLine(byte[] bytes, int from, int to) {
    byte last = bytes[to - 1];
    if (last != '\n') {
      place = State.INSIDE_LINE;
      tell(last == ':' ? name(bytes, from, to - 1) : "", bytes, from, to);
    } else if (to - from == 1 || (to - from == 2 && bytes[from] == '\r')) {
      place = State.BODY;
      listener.end(bytes, from, to);
    } else {
      tell("", bytes, from, to);
    }
  }

  private void tell(String name, byte[] bytes, int from, int to) {
    isBegun = true;
    listener.field(name, bytes, from, to);
  }

  /** Empty if what stands before the colon cannot be a name (RFC 5322 3.6.8, ftext). */
  private static String name(byte[] bytes, int from, int colon) {
    int end = colon;
    while (end > from && (bytes[end - 1] == ' ' || bytes[end - 1] == '\t')) {
      end--;
    }
    for (int i = from; i < end; i++) {
      if (bytes[i] <= ' ' || bytes[i] > '~') {
        return "";
      }
    }
    return HeaderNameCache.of(bytes, from, end);
  }

  private int goOn(byte[] bytes, int from, int to) {
    int at = OctetSearch.first('\n', bytes, from, to);
    int end = at < to ? at + 1 : at;
    if (at < to) {
      place = State.LINE_START;
    }
    listener.more(bytes, from, end);
    return end;
  }
}
