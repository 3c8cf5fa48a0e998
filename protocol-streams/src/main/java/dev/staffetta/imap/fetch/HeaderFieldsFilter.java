package dev.staffetta.imap.fetch;

import dev.staffetta.config.Unicode;
import dev.staffetta.mime.HeaderReader;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/**
 * Passes on selected fields of a header (RFC 9051 6.4.5.1, HEADER.FIELDS and HEADER.FIELDS.NOT)
 * unchanged, chunk by chunk; the empty line that ends the header is always passed on. Used by one
 * thread, for one header.
 */
final class HeaderFieldsFilter implements ByteTransform, HeaderReader.Listener {
  private final HeaderReader reader = new HeaderReader(this);
  private final Set<String> names;

  /** Whether not these fields pass, but all others. */
  private final boolean passesOthers;

  /** Whether the current field passes. */
  private boolean passes;

  /** What of the chunk passes, and how much that is. */
  private byte[] passed = {};

  private int size;

  private HeaderFieldsFilter(Set<String> names, boolean passesOthers) {
    this.names = names;
    this.passesOthers = passesOthers;
  }

  /**
   * Makes filters, each for the header of another message.
   *
   * @param section {@code HEADER.FIELDS} or {@code HEADER.FIELDS.NOT} of any part
   */
  static Supplier<ByteTransform> of(MessageSection section) {
    Set<String> names = new HashSet<>();
    section.fields().forEach(name -> names.add(Unicode.toLowerCase(name)));
    boolean passesOthers = section.text() == MessageSection.Specifier.HEADER_FIELDS_NOT;
    return () -> new HeaderFieldsFilter(names, passesOthers);
  }

  /** What of the next chunk, and of what was held back before, passes. */
  @Override
  public ByteString offer(ByteString chunk) {
    byte[] bytes = chunk.toArrayUnsafe();
    passed = new byte[bytes.length];
    reader.offer(bytes, 0, bytes.length);
    return passed();
  }

  /** What was held back: a last line that has neither a name nor a line end. */
  @Override
  public ByteString finish() {
    reader.finish();
    return passed();
  }

  private ByteString passed() {
    ByteString result = ByteString.fromArrayUnsafe(passed, 0, size);
    passed = new byte[0];
    size = 0;
    return result;
  }

  private void pass(byte[] bytes, int from, int to) {
    // What was held back of the chunk before comes on top.
    if (passed.length < size + to - from) {
      passed = Arrays.copyOf(passed, 2 * (size + to - from));
    }
    System.arraycopy(bytes, from, passed, size, to - from);
    size += to - from;
  }

  @Override
  public void field(String name, byte[] bytes, int from, int to) {
    passes = names.contains(name) != passesOthers;
    more(bytes, from, to);
  }

  @Override
  public void more(byte[] bytes, int from, int to) {
    if (passes) {
      pass(bytes, from, to);
    }
  }

  @Override
  public void end(byte[] bytes, int from, int to) {
    pass(bytes, from, to);
  }
}
