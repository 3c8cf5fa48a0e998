package dev.staffetta.imap.fetch;

import dev.staffetta.config.Unicode;
import dev.staffetta.mime.HeaderReader;
import dev.staffetta.wire.NulReplacer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * {@code BODY[HEADER.FIELDS (…)]} from the header cache. A cached value holds the fields that mail
 * clients usually ask for, so that all of a user's clients share it. A request that names other
 * fields too, as Thunderbird's does for its filters, gets a column of its own. Immutable.
 *
 * <p>A value is the fields in their original order and bytes, and the empty line, each as: the
 * number of its name (1), its length (2), its bytes.
 */
final class CachedHeaderFields {
  /** Longer headers are not cached. */
  static final int MAX_HEADER_BYTES = 16 * 1024;

  private static final List<String> USUAL_NAMES =
      List.of(
          "bcc",
          "cc",
          "chat-version",
          "content-description",
          "content-transfer-encoding",
          "content-type",
          "date",
          "disposition-notification-to",
          "from",
          "importance",
          "in-reply-to",
          "lines",
          "list-id",
          "list-post",
          "list-subscribe",
          "list-unsubscribe",
          "message-id",
          "newsgroups",
          "priority",
          "references",
          "reply-to",
          "sender",
          "subject",
          "to",
          "x-k9mail-identity",
          "x-label",
          "x-original-to",
          "x-priority",
          "x-uniform-type-identifier",
          "x-universally-unique-identifier");

  /** The number of the empty line. Those of names are lower, so that a set of them is a long. */
  private static final int END_OF_HEADER = Long.SIZE - 1;

  private static final int PREFIX_BYTES = 3;

  private final String columnName;
  private final Map<String, Integer> numbers = new HashMap<>();

  /** A bit for each number that the request names. */
  private final long requested;

  private CachedHeaderFields(List<String> names, SortedSet<String> unusual) {
    USUAL_NAMES.forEach(name -> numbers.put(name, numbers.size()));
    StringBuilder column = new StringBuilder("HEADER.FIELDS");
    for (String name : unusual) {
      numbers.put(name, numbers.size());
      // With its length, since a client may put any character into a name.
      column.append(' ').append(name.length()).append(':').append(name);
    }
    long bits = 1L << END_OF_HEADER;
    for (String name : names) {
      bits |= 1L << numbers.get(name);
    }
    this.columnName = column.toString();
    this.requested = bits;
  }

  /** For these field names; empty if too many of them are unusual. */
  static Optional<CachedHeaderFields> of(List<String> fields) {
    List<String> names = fields.stream().map(Unicode::toLowerCase).toList();
    SortedSet<String> unusual = new TreeSet<>(names);
    USUAL_NAMES.forEach(unusual::remove);
    return USUAL_NAMES.size() + unusual.size() <= END_OF_HEADER
        ? Optional.of(new CachedHeaderFields(names, unusual))
        : Optional.empty();
  }

  String columnName() {
    return columnName;
  }

  /** The value to cache for a header of at most {@link #MAX_HEADER_BYTES}. */
  byte[] extract(byte[] header) {
    Extractor extractor = new Extractor(header.length);
    HeaderReader reader = new HeaderReader(extractor);
    reader.offer(header, 0, header.length);
    reader.finish();
    return extractor.value();
  }

  /** Writes the requested fields of a cached value as a literal. */
  void write(ImapResponseWriter out, byte[] value) {
    int total = 0;
    for (int at = 0; at < value.length; ) {
      int length = lengthAt(value, at);
      total += isRequested(value[at]) ? length : 0;
      at += PREFIX_BYTES + length;
    }
    out.literalHeader(total);
    for (int at = 0; at < value.length; ) {
      int length = lengthAt(value, at);
      if (isRequested(value[at])) {
        out.bytes(value, at + PREFIX_BYTES, length);
      }
      at += PREFIX_BYTES + length;
    }
  }

  private boolean isRequested(byte number) {
    return (requested & (1L << number)) != 0;
  }

  private static int lengthAt(byte[] value, int at) {
    return ((value[at + 1] & 0xff) << Byte.SIZE) | (value[at + 2] & 0xff);
  }

  /** Builds one value. */
  private final class Extractor implements HeaderReader.Listener {
    private byte[] value;
    private int size;

    /** Where the current field's prefix is; negative if the field is left out. */
    private int fieldAt = -1;

    Extractor(int headerBytes) {
      value = new byte[Math.min(headerBytes, 1024)];
    }

    @Override
    public void field(String name, byte[] bytes, int from, int to) {
      Integer number = numbers.get(name);
      if (number == null) {
        fieldAt = -1;
      } else {
        begin(number);
        more(bytes, from, to);
      }
    }

    @Override
    public void more(byte[] bytes, int from, int to) {
      if (fieldAt < 0) {
        return;
      }
      ensure(to - from);
      System.arraycopy(bytes, from, value, size, to - from);
      NulReplacer.replaceIn(value, size, size + to - from);
      size += to - from;
      int length = size - fieldAt - PREFIX_BYTES;
      value[fieldAt + 1] = (byte) (length >> Byte.SIZE);
      value[fieldAt + 2] = (byte) length;
    }

    @Override
    public void end(byte[] bytes, int from, int to) {
      begin(END_OF_HEADER);
      more(bytes, from, to);
    }

    private void begin(int number) {
      ensure(PREFIX_BYTES);
      fieldAt = size;
      value[size] = (byte) number;
      size += PREFIX_BYTES;
    }

    private void ensure(int bytes) {
      if (value.length - size < bytes) {
        value = Arrays.copyOf(value, 2 * (size + bytes));
      }
    }

    byte[] value() {
      return Arrays.copyOf(value, size);
    }
  }
}
