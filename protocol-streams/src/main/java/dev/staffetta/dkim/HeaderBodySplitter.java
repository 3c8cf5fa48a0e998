package dev.staffetta.dkim;

import dev.staffetta.mime.HeaderReader;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;

/**
 * Splits a message, chunk by chunk, into header fields, which it keeps, and the body, which it
 * passes on. Belongs to one stream.
 */
final class HeaderBodySplitter implements HeaderReader.Listener {
  private final int maxBytes;
  private final int maxFields;
  private final Function<Optional<List<DkimHeaderField>>, List<BodyHasher>> onHeader;
  private final HeaderReader reader = new HeaderReader(this);

  private final List<DkimHeaderField> fields = new ArrayList<>();
  private final ByteArrayOutputStream field = new ByteArrayOutputStream(256);
  private String name = "";
  private int size;
  private boolean isTooLong;

  private boolean isHeaderOver;
  private List<BodyHasher> bodies = List.of();

  /**
   * @param maxBytes of a header; of a longer one nothing is kept
   * @param maxFields the same of its fields
   * @param onHeader told the header once it is over, empty if it is too long; gives what wants the
   *     body
   */
  HeaderBodySplitter(
      int maxBytes,
      int maxFields,
      Function<Optional<List<DkimHeaderField>>, List<BodyHasher>> onHeader) {
    this.maxBytes = maxBytes;
    this.maxFields = maxFields;
    this.onHeader = onHeader;
  }

  void offer(ByteString chunk) {
    byte[] bytes = chunk.toArrayUnsafe();
    reader.offer(bytes, 0, bytes.length);
  }

  /** The message has ended. */
  void finish() {
    reader.finish();
    endHeader();
  }

  @Override
  public void field(String next, byte[] bytes, int from, int to) {
    endField();
    name = next;
    more(bytes, from, to);
  }

  @Override
  public void more(byte[] bytes, int from, int to) {
    size = Math.min(size + to - from, maxBytes + 1);
    isTooLong |= size > maxBytes || fields.size() >= maxFields;
    if (!isTooLong && !name.isEmpty()) {
      field.write(bytes, from, to - from);
    }
  }

  @Override
  public void end(byte[] bytes, int from, int to) {
    endHeader();
  }

  @Override
  public void body(byte[] bytes, int from, int to) {
    for (BodyHasher body : bodies) {
      body.offer(bytes, from, to);
    }
  }

  private void endHeader() {
    if (!isHeaderOver) {
      isHeaderOver = true;
      endField();
      bodies = onHeader.apply(isTooLong ? Optional.empty() : Optional.of(List.copyOf(fields)));
      fields.clear();
    }
  }

  private void endField() {
    if (!isTooLong && !name.isEmpty()) {
      String octets = field.toString(StandardCharsets.ISO_8859_1);
      int end = octets.length();
      end -= octets.endsWith("\r\n") ? 2 : octets.endsWith("\n") ? 1 : 0;
      fields.add(new DkimHeaderField(name, octets.substring(0, end)));
    }
    field.reset();
  }
}
