package dev.staffetta.jmap.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import dev.staffetta.jmap.JmapRequestException;

/**
 * A method call, or one of the responses to it (RFC 8620 3.2).
 *
 * @param name the method name, or {@code error} for an error response
 * @param callId chosen by the client and echoed in the response
 */
public record JmapInvocation(String name, ObjectNode arguments, String callId) {
  /**
   * Parses {@code ["Core/echo", {}, "c1"]}; throws {@link JmapRequestException} if it is malformed.
   */
  static JmapInvocation read(JsonNode json) {
    if (json.isArray()
        && json.size() == 3
        && json.get(0).isTextual()
        && json.get(1) instanceof ObjectNode arguments
        && json.get(2).isTextual()) {
      return new JmapInvocation(json.get(0).textValue(), arguments, json.get(2).textValue());
    }
    throw JmapRequestException.notRequest("a method call must be [name, {arguments}, call id]");
  }

  ArrayNode json() {
    return JmapJson.array().add(name).add(arguments).add(callId);
  }
}
