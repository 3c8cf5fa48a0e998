package dev.staffetta.jmap;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.AbstractIterator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.pekko.util.ByteString;

/**
 * Serializes a JSON tree on demand, so that its text is never whole in memory. No chunk ends inside
 * a character. Not thread-safe.
 */
public final class JsonChunks extends AbstractIterator<ByteString> {
  /** With the longest last step, a chunk stays within 64 KiB. */
  private static final int CHUNK_BYTES = 48 << 10;

  private static final int STEP_CHARACTERS = 2 << 10;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream(512);
  private final JsonParser tokens;
  private final JsonGenerator generator;
  private String longText = "";
  private int written;

  public JsonChunks(JsonNode json) {
    tokens = json.traverse(JmapJson.MAPPER);
    try {
      generator = JmapJson.MAPPER.createGenerator(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  protected ByteString computeNext() {
    try {
      while (!generator.isClosed() && out.size() + generator.getOutputBuffered() < CHUNK_BYTES) {
        step();
      }
      generator.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ByteString chunk = ByteString.fromArrayUnsafe(out.toByteArray());
    out.reset();
    return chunk.isEmpty() ? endOfData() : chunk;
  }

  private void step() throws IOException {
    if (written < longText.length()) {
      int end = Math.min(longText.length(), written + STEP_CHARACTERS);
      byte[] quoted = JmapJson.write(TextNode.valueOf(longText.substring(written, end)));
      written = end;
      out.write(quoted, 1, quoted.length - (end == longText.length() ? 1 : 2));
    } else if (tokens.nextToken() == null) {
      generator.close();
    } else if (tokens.hasToken(JsonToken.VALUE_STRING)
        && tokens.getTextLength() > STEP_CHARACTERS) {
      longText = tokens.getText();
      written = 0;
      generator.writeRawValue("\"");
      generator.flush();
    } else {
      generator.copyCurrentEvent(tokens);
    }
  }
}
