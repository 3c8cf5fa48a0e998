package dev.staffetta.mime;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Reports the fields of a streamed header with their values. A field is truncated at {@link
 * #MAX_FIELD_LENGTH}. Not thread-safe; one instance per header.
 */
public final class HeaderFieldReader implements HeaderReader.Listener {
  private static final int MAX_FIELD_LENGTH = 64 * 1024;
  private static final byte[] CR = {'\r'};

  private final Predicate<String> isWanted;
  private final BiConsumer<String, String> fields;
  private final HeaderReader reader = new HeaderReader(this);
  private byte[] value = new byte[256];
  private int length;
  private String name = "";
  private boolean isInField;
  private boolean isAfterCr;

  /**
   * @param fields told name, lower-case, and unfolded value of each; a char an octet. A line that
   *     is no field has no name.
   */
  public HeaderFieldReader(BiConsumer<String, String> fields) {
    this(name -> true, fields);
  }

  /** The same for some fields, by their names: the others cost next to nothing. */
  public HeaderFieldReader(Predicate<String> isWanted, BiConsumer<String, String> fields) {
    this.isWanted = isWanted;
    this.fields = fields;
  }

  /** The next bytes of the header. */
  public void offer(byte[] bytes) {
    offer(bytes, bytes.length);
  }

  /** The same of the first so many. */
  public void offer(byte[] bytes, int count) {
    reader.offer(bytes, 0, count);
  }

  /** Whether all fields were told. */
  public boolean isFinished() {
    return reader.isInBody();
  }

  /** The header has ended. */
  public void finish() {
    reader.finish();
    endField();
  }

  @Override
  public void field(String next, byte[] bytes, int from, int to) {
    endField();
    isInField = isWanted.test(next);
    name = next;
    if (next.isEmpty()) {
      more(bytes, from, to);
    }
  }

  /** Unfolding takes line ends away (RFC 5322 2.2.3); any other CR is text. */
  @Override
  public void more(byte[] bytes, int from, int to) {
    int at = from;
    while (isInField && at < to && length < MAX_FIELD_LENGTH) {
      if (isAfterCr && bytes[at] != '\n') {
        keep(CR, 0, 1);
      }
      int end = OctetSearch.first('\r', '\n', bytes, at, to);
      isAfterCr = end == at && bytes[at] == '\r';
      keep(bytes, at, Math.min(end - at, MAX_FIELD_LENGTH - length));
      at = Math.max(end, at + 1);
    }
  }

  private void keep(byte[] bytes, int from, int count) {
    if (length + count > value.length) {
      value = Arrays.copyOf(value, 2 * (length + count));
    }
    System.arraycopy(bytes, from, value, length, count);
    length += count;
  }

  @Override
  public void end(byte[] bytes, int from, int to) {
    endField();
  }

  private void endField() {
    if (isInField) {
      isInField = false;
      isAfterCr = false;
      fields.accept(name, new String(value, 0, length, StandardCharsets.ISO_8859_1).strip());
      length = 0;
    }
  }
}
