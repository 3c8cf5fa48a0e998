package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CharMatcher;
import java.util.Map;

/**
 * Computes the serialized length of JSON. A tree can contain the same node many times and use
 * little memory although its text would exhaust it, so the length is counted before writing, and
 * counting stops at the limit.
 */
public final class JsonSizeEstimator {
  /** The allowance per value for brackets, commas, colons and quotes. */
  private static final int PUNCTUATION_BYTES = 4;

  /**
   * The allowance for a scalar: enough for the longest number, and more than {@code false} needs.
   */
  private static final int SCALAR_BYTES = 24;

  private static final CharMatcher LATIN_1 = CharMatcher.inRange('\0', '\u00ff');
  private static final int OBJECT_HEAP_BYTES = 160;
  private static final int MEMBER_HEAP_BYTES = 56;
  private static final int VALUE_HEAP_BYTES = 64;

  private final long limitInBytes;
  private long countedBytes;

  private JsonSizeEstimator(long limitInBytes) {
    this.limitInBytes = limitInBytes;
  }

  /** Returns the length in bytes, or any value above the limit once that is exceeded. */
  public static long of(JsonNode json, long limitInBytes) {
    JsonSizeEstimator size = new JsonSizeEstimator(limitInBytes);
    size.count(json);
    return size.countedBytes;
  }

  /** The heap that a tree takes. A node that it contains twice counts twice. */
  public static long heapOf(JsonNode json) {
    if (json.isTextual()) {
      String text = json.textValue();
      return VALUE_HEAP_BYTES + (LATIN_1.matchesAllOf(text) ? 1L : 2L) * text.length();
    }
    long bytes =
        json.isObject() ? OBJECT_HEAP_BYTES : json.isArray() ? VALUE_HEAP_BYTES : SCALAR_BYTES;
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      bytes += MEMBER_HEAP_BYTES + member.getKey().length();
    }
    for (JsonNode each : json) {
      bytes += heapOf(each);
    }
    return bytes;
  }

  private void count(JsonNode json) {
    if (countedBytes > limitInBytes) {
      return;
    }
    countedBytes += PUNCTUATION_BYTES;
    if (json.isObject()) {
      for (Map.Entry<String, JsonNode> each : json.properties()) {
        count(each.getKey());
        count(each.getValue());
        if (countedBytes > limitInBytes) {
          return;
        }
      }
    } else if (json.isArray()) {
      for (JsonNode each : json) {
        count(each);
        if (countedBytes > limitInBytes) {
          return;
        }
      }
    } else if (json.isTextual()) {
      count(json.textValue());
    } else {
      countedBytes +=
          json.isNumber() ? Math.max(SCALAR_BYTES, json.asText().length()) : SCALAR_BYTES;
    }
  }

  private void count(String text) {
    if (countedBytes + text.length() > limitInBytes) {
      countedBytes += text.length() + 1L;
      return;
    }
    for (int i = 0; i < text.length(); i++) {
      countedBytes += length(text.charAt(i));
    }
  }

  private static int length(char c) {
    return switch (c) {
      case '\b', '\t', '\n', '\f', '\r', '"', '\\' -> 2;
      default -> c < ' ' ? 6 : c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
    };
  }
}
