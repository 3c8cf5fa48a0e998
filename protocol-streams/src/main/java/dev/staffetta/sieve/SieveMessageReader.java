package dev.staffetta.sieve;

import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.MessageSummary;
import dev.staffetta.mime.TextDecoder;
import dev.staffetta.sieve.SieveMessage.Field;
import dev.staffetta.spam.HtmlTextExtractor;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private final SieveHeaderCollector header = new SieveHeaderCollector(SieveLimits.MAX_HEADER_SIZE);
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();

  /** The headers of the parts, by their offsets. */
  private final Map<Long, SieveHeaderCollector> partHeaders = new HashMap<>();

  /** The parts whose headers have not been read to their end, in order. */
  private final Deque<BodyPart> unread = new ArrayDeque<>();

  /** Of the next byte. */
  private long position;

  /**
   * @param withBody see {@link SieveProgram#needsBody()}
   * @param withParts see {@link SieveProgram#needsParts()}
   */
  public SieveMessageReader(MessageSummary message, boolean withBody, boolean withParts) {
    this.message = message;
    this.bodyWanted = withBody ? SieveLimits.MAX_BODY_SIZE : 0;
    if (withParts) {
      addDescendants(message.body());
    }
    // Each part gets a share, so that large headers cannot hide the parts behind them.
    int share = SieveLimits.MAX_PART_HEADERS_SIZE / Math.max(1, unread.size());
    unread.forEach(
        part ->
            partHeaders.put(
                part.headerOffset(),
                new SieveHeaderCollector(Math.min(share, SieveLimits.MAX_HEADER_SIZE))));
  }

  private void addDescendants(BodyPart part) {
    for (BodyPart child : children(part)) {
      unread.add(child);
      addDescendants(child);
    }
  }

  private static List<BodyPart> children(BodyPart part) {
    return part.message().isPresent() && !part.hasEncodedMessage()
        ? List.of(part.message().get().body())
        : part.parts();
  }

  /** Whether what follows is of any interest. */
  public boolean wantsMore() {
    return (position < message.headerSize() + bodyWanted || !unread.isEmpty())
        && position < message.size();
  }

  /** Takes the next chunk of the message. */
  public void offer(ByteString chunk) {
    byte[] bytes = chunk.toArrayUnsafe();
    int ofHeader = indexOf(message.headerSize(), bytes);
    header.offer(bytes, 0, ofHeader);
    int ofBody = (int) Math.min(bytes.length - ofHeader, bodyWanted - body.size());
    body.write(bytes, ofHeader, ofBody);
    while (!unread.isEmpty()) {
      BodyPart part = unread.element();
      partHeaders
          .get(part.headerOffset())
          .offer(bytes, indexOf(part.headerOffset(), bytes), indexOf(part.bodyOffset(), bytes));
      if (part.bodyOffset() > position + bytes.length) {
        break;
      }
      unread.remove();
    }
    position += bytes.length;
  }

  /** Where an offset of the message lies in the current chunk, or the nearest end of the chunk. */
  private int indexOf(long offset, byte[] chunk) {
    return (int) Math.max(0, Math.min(chunk.length, offset - position));
  }

  /** The header; the message has ended, or nothing more is wanted. */
  public List<Field> header() {
    return header.finish();
  }

  /** The tree of MIME parts. */
  public SievePart structure() {
    return structure(message.body(), true, body.toByteArray());
  }

  private SievePart structure(BodyPart part, boolean isWholeMessage, byte[] taken) {
    List<SievePart> children =
        children(part).stream().map(child -> structure(child, false, taken)).toList();
    String type = part.type().type() + "/" + part.type().subtype();
    return new SievePart(
        isWholeMessage,
        Optional.ofNullable(partHeaders.get(part.headerOffset()))
            .map(SieveHeaderCollector::finish)
            .orElse(List.of()),
        isText(type) ? shown(new SieveMessageBody.Part(type, decode(part, taken))) : "",
        children);
  }

  private static boolean isText(String type) {
    return type.startsWith("text/") || WITH_MARKUP.contains(type);
  }

  private String decode(BodyPart part, byte[] taken) {
    TextDecoder decoder = TextDecoder.of(part);
    int from = within(taken, part.bodyOffset());
    return decoder.decode(
            taken, from, Math.max(from, within(taken, part.bodyOffset() + part.bodySize())))
        + decoder.finish();
  }

  /** The body, as far as it was taken. */
  public SieveMessageBody body() {
    if (!header.isComplete() && message.headerSize() == message.size()) {
      return SieveMessageBody.NONE;
    }
    byte[] taken = body.toByteArray();
    List<SieveMessageBody.Part> parts = new ArrayList<>();
    collect(message.body(), taken, parts);
    return new SieveMessageBody(
        Optional.of(new String(taken, StandardCharsets.ISO_8859_1)),
        parts,
        parts.stream().filter(part -> isText(part.type())).map(this::shown).toList());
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
      String innerHeader = octets(taken, part.bodyOffset(), inner.bodyOffset());
      found.add(new SieveMessageBody.Part(type, innerHeader.replaceFirst("(?<=\n)\r?\n$", "")));
      collect(inner, taken, found);
    } else {
      found.add(new SieveMessageBody.Part(type, decode(part, taken)));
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
