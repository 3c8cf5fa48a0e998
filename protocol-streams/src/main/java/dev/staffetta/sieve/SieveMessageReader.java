package dev.staffetta.sieve;

import dev.staffetta.junk.HtmlTextExtractor;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.HeaderFieldReader;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.TextDecoder;
import dev.staffetta.sieve.SieveMessage.Field;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/**
 * Collects from a streamed message what scripts can test. Of a long message only the start is kept:
 * see {@link SieveLimits#MAX_HEADER_SIZE} and {@link SieveLimits#MAX_BODY_SIZE}. Not thread-safe;
 * one instance per message.
 */
public final class SieveMessageReader {
  private static final Set<String> WITH_MARKUP = Set.of("text/html", "application/xhtml+xml");

  private final MessageSummary message;
  private final long bodyWanted;
  private final List<Field> header = new ArrayList<>();
  private final HeaderFieldReader fields = new HeaderFieldReader(this::field);
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();

  /** Of the next byte. */
  private long position;

  private int headerTaken;

  /**
   * @param withBody whether the body is wanted: {@link CompiledSieveScript#needsBody()}
   */
  public SieveMessageReader(MessageSummary message, boolean withBody) {
    this.message = message;
    this.bodyWanted = withBody ? SieveLimits.MAX_BODY_SIZE : 0;
  }

  private void field(String name, String value) {
    headerTaken += name.length() + value.length();
    if (!name.isEmpty() && headerTaken <= SieveLimits.MAX_HEADER_SIZE) {
      header.add(new Field(name, value));
    }
  }

  /** Whether what follows is of any interest. */
  public boolean wantsMore() {
    return position < message.headerSize() + bodyWanted && position < message.size();
  }

  /** Takes the next chunk of the message. */
  public void offer(ByteString chunk) {
    byte[] bytes = chunk.toArrayUnsafe();
    int ofHeader = (int) Math.max(0, Math.min(bytes.length, message.headerSize() - position));
    if (ofHeader > 0) {
      fields.offer(Arrays.copyOf(bytes, ofHeader));
    }
    int ofBody = (int) Math.min(bytes.length - ofHeader, bodyWanted - body.size());
    body.write(bytes, ofHeader, ofBody);
    position += bytes.length;
  }

  /** The header; the message has ended, or nothing more is wanted. To be called once. */
  public List<Field> header() {
    fields.finish();
    return List.copyOf(header);
  }

  /** The body, as far as it was taken. */
  public SieveMessageBody body() {
    if (!fields.isFinished() && message.headerSize() == message.size()) {
      return SieveMessageBody.NONE;
    }
    byte[] taken = body.toByteArray();
    List<SieveMessageBody.Part> parts = new ArrayList<>();
    collect(message.body(), taken, parts);
    return new SieveMessageBody(
        Optional.of(new String(taken, StandardCharsets.ISO_8859_1)),
        parts,
        parts.stream()
            .filter(part -> part.type().startsWith("text/") || WITH_MARKUP.contains(part.type()))
            .map(this::shown)
            .toList());
  }

  private String shown(SieveMessageBody.Part part) {
    return WITH_MARKUP.contains(part.type()) ? HtmlTextExtractor.of(part.text()) : part.text();
  }

  /** Parts nest as deep as the parser of messages lets them. */
  private void collect(BodyPart part, byte[] taken, List<SieveMessageBody.Part> found) {
    String type = part.type().type() + "/" + part.type().subtype();
    long end = part.bodyOffset() + part.bodySize();
    if (!part.parts().isEmpty()) {
      BodyPart first = part.parts().get(0);
      BodyPart last = part.parts().get(part.parts().size() - 1);
      String before = octets(taken, part.bodyOffset(), first.headerOffset());
      String behind = octets(taken, last.bodyOffset() + last.bodySize(), end);
      found.add(new SieveMessageBody.Part(type, withoutLastLine(before)));
      found.add(new SieveMessageBody.Part(type, withoutDelimiter(behind)));
      part.parts().forEach(inner -> collect(inner, taken, found));
    } else if (part.message().isPresent() && !part.hasEncodedMessage()) {
      BodyPart inner = part.message().get().body();
      // The empty line behind a header does not belong to it.
      String header = octets(taken, part.bodyOffset(), inner.bodyOffset());
      found.add(new SieveMessageBody.Part(type, header.replaceFirst("(?<=\n)\r?\n$", "")));
      collect(inner, taken, found);
    } else {
      TextDecoder decoder = TextDecoder.of(part);
      int from = within(taken, part.bodyOffset());
      String text = decoder.decode(taken, from, Math.max(from, within(taken, end)));
      found.add(new SieveMessageBody.Part(type, text + decoder.finish()));
    }
  }

  /** Where an offset of the message lies in what was taken of its body. */
  private int within(byte[] taken, long offset) {
    return (int) Math.max(0, Math.min(taken.length, offset - message.headerSize()));
  }

  private String octets(byte[] taken, long start, long end) {
    int from = within(taken, start);
    int length = Math.max(0, within(taken, end) - from);
    return new String(taken, from, length, StandardCharsets.UTF_8);
  }

  /** What stands before the first part, without the delimiter that begins it. */
  private static String withoutLastLine(String text) {
    return text.substring(0, text.lastIndexOf('\n', text.length() - 2) + 1);
  }

  /** What stands behind the last part, without the delimiter that ends it. */
  private static String withoutDelimiter(String text) {
    int delimiter = text.indexOf("--");
    int end = delimiter < 0 ? -1 : text.indexOf('\n', delimiter);
    return end < 0 ? "" : text.substring(end + 1);
  }
}
