package dev.staffetta.jmap.mail;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.mime.BodyPart;
import dev.staffetta.mime.TextDecoder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the text of a part (RFC 8621 4.1.4, EmailBodyValue). It reads in chunks, so that text too
 * long for the response is detected before all of it is in memory.
 *
 * @param most bytes of UTF-8 that a client wants
 * @param room what all texts of the response share
 */
record BodyValueReader(MessageByteSource message, int most, ResponseSizeLimiter room) {
  /** Bytes of a message that are read at a time. */
  private static final int CHUNK_BYTES = 1024 * 1024;

  CompletionStage<ObjectNode> read(BodyPart part) {
    return new ValueCollector(part).readRemaining();
  }

  /** One text; its fields are changed by one step after the other. */
  private final class ValueCollector {
    private final BodyPart part;
    private final TextDecoder decoder;
    private final StringBuilder text = new StringBuilder();

    /** How much of the body is looked at. */
    private final long wanted;

    private long read;

    ValueCollector(BodyPart part) {
      this.part = part;
      this.decoder = TextDecoder.of(part);
      // An encoding takes three bytes for one, and soft line ends besides.
      this.wanted = Math.min(part.bodySize(), 4L * most + 1024);
    }

    CompletionStage<ObjectNode> readRemaining() {
      if (read == wanted) {
        return CompletableFuture.completedStage(value());
      }
      int length = (int) Math.min(wanted - read, CHUNK_BYTES);
      return message
          .read(part.bodyOffset() + read, length)
          .thenCompose(
              bytes -> {
                add(decoder.decode(bytes.toArrayUnsafe(), 0, bytes.size()));
                room.require(Math.min(text.length(), most));
                read += length;
                return readRemaining();
              });
    }

    /** A line end may be in two pieces. */
    private void add(String piece) {
      int last = text.length() - 1;
      if (piece.startsWith("\n") && last >= 0 && text.charAt(last) == '\r') {
        text.setLength(last);
      }
      text.append(piece.replace("\r\n", "\n"));
    }

    private ObjectNode value() {
      boolean isWhole = wanted == part.bodySize();
      if (isWhole) {
        add(decoder.finish());
      }
      String all = text.toString();
      String shown = EmailTextConverter.truncate(all, most);
      boolean isTruncated = !isWhole || shown.length() < all.length();
      if (isTruncated && part.type().is("text", "html")) {
        shown = outsideTag(shown);
      }
      return JmapJson.object()
          .put("value", shown)
          .put("isEncodingProblem", !decoder.matchesDeclaredEncoding())
          .put("isTruncated", isTruncated);
    }
  }

  /** Without a tag that is cut (RFC 8621 4.2). */
  private static String outsideTag(String html) {
    int open = html.lastIndexOf('<');
    return open > html.lastIndexOf('>') ? html.substring(0, open) : html;
  }
}
