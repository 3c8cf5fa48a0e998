package dev.staffetta.mime;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Tells the fields of a header with their values, chunk by chunk. Of a field that is longer than
 * {@link #LONGEST} the rest is not looked at. Used by one thread, for one header.
 */
public final class FieldReader implements HeaderReader.Listener {
  private static final int LONGEST = 64 * 1024;

  private final Predicate<String> isWanted;
  private final BiConsumer<String, String> fields;
  private final HeaderReader reader = new HeaderReader(this);
  private final ByteArrayOutputStream value = new ByteArrayOutputStream();
  private String name = "";
  private boolean isInField;
  private boolean isAfterCr;

  /**
   * @param fields told name, lower-case, and unfolded value of each; a char an octet. A line that
   *     is no field has no name.
   */
  public FieldReader(BiConsumer<String, String> fields) {
    this(name -> true, fields);
  }

  /** The same for some fields, by their names: the others cost next to nothing. */
  public FieldReader(Predicate<String> isWanted, BiConsumer<String, String> fields) {
    this.isWanted = isWanted;
    this.fields = fields;
  }

  /** The next bytes of the header. */
  public void offer(byte[] bytes) {
    reader.offer(bytes, 0, bytes.length);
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
    while (isInField && at < to && value.size() < LONGEST) {
      if (isAfterCr && bytes[at] != '\n') {
        value.write('\r');
      }
      int end = OctetSearch.first('\r', '\n', bytes, at, to);
      isAfterCr = end == at && bytes[at] == '\r';
      value.write(bytes, at, Math.min(end - at, LONGEST - value.size()));
      at = Math.max(end, at + 1);
    }
  }

  @Override
  public void end(byte[] bytes, int from, int to) {
    endField();
  }

  private void endField() {
    if (isInField) {
      isInField = false;
      isAfterCr = false;
      fields.accept(name, value.toString(StandardCharsets.ISO_8859_1).strip());
      value.reset();
    }
  }
}
