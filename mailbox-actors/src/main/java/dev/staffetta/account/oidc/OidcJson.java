package dev.staffetta.account.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** JSON from providers, in tokens, and in our own sealed values. */
final class OidcJson {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final int MAX_QUOTED_LENGTH = 120;

  private OidcJson() {}

  static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  /** Empty if the bytes are not a JSON object. */
  static Optional<JsonNode> parse(byte[] bytes) {
    try {
      return Optional.ofNullable(MAPPER.readTree(bytes)).filter(JsonNode::isObject);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** A member that is a string and not empty. */
  static Optional<String> text(JsonNode object, String name) {
    return Optional.ofNullable(object.path(name).textValue()).filter(text -> !text.isEmpty());
  }

  /** A member that is a string or an array of strings. */
  static List<String> texts(JsonNode object, String name) {
    JsonNode value = object.path(name);
    return (value.isArray() ? StreamSupport.stream(value.spliterator(), false) : Stream.of(value))
        .filter(JsonNode::isTextual)
        .map(JsonNode::textValue)
        .toList();
  }

  /** Somebody else's text for a log line or an error message: short, and on one line. */
  static String quoted(String text) {
    return "'"
        + text.substring(0, Math.min(text.length(), MAX_QUOTED_LENGTH)).replaceAll("[^ -~]", "?")
        + "'";
  }
}
