package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/**
 * Computes the serialized length of JSON. A tree can contain the same node many times and use
 * little memory although its text would exhaust it, so the length is counted before writing, and
 * counting stops at the limit.
 */
public final class JsonSizeEstimator {
  /** A bracket, comma, colon, or quote each. */
  private static final int PUNCTUATION_BYTES = 4;

  /** The longest number, and more than {@code false}. */
  private static final int SCALAR = 24;

  private final long most;
  private long counted;

  private JsonSizeEstimator(long most) {
    this.most = most;
  }

  /** The length in bytes, or something above {@code most}. */
  public static long of(JsonNode json, long most) {
    JsonSizeEstimator size = new JsonSizeEstimator(most);
    size.count(json);
    return size.counted;
  }

  private void count(JsonNode json) {
    if (counted > most) {
      return;
    }
    counted += PUNCTUATION_BYTES;
    if (json.isObject()) {
      for (Map.Entry<String, JsonNode> each : json.properties()) {
        count(each.getKey());
        count(each.getValue());
        if (counted > most) {
          return;
        }
      }
    } else if (json.isArray()) {
      for (JsonNode each : json) {
        count(each);
        if (counted > most) {
          return;
        }
      }
    } else if (json.isTextual()) {
      count(json.textValue());
    } else {
      counted += json.isNumber() ? Math.max(SCALAR, json.asText().length()) : SCALAR;
    }
  }

  private void count(String text) {
    if (counted + text.length() > most) {
      counted += text.length() + 1L;
      return;
    }
    for (int i = 0; i < text.length(); i++) {
      counted += length(text.charAt(i));
    }
  }

  private static int length(char c) {
    return switch (c) {
      case '\b', '\t', '\n', '\f', '\r', '"', '\\' -> 2;
      default -> c < ' ' ? 6 : c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
    };
  }
}
