package dev.staffetta.jmap.server;

import com.fasterxml.jackson.databind.JsonNode;
import dev.staffetta.jmap.JmapRequestException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A JMAP request (RFC 8620 3.3).
 *
 * @param using the capabilities that the client uses
 * @param createdIds ids by creation id; if empty, the response omits them too
 */
public record JmapRequest(
    List<String> using,
    List<JmapInvocation> methodCalls,
    Optional<Map<String, String>> createdIds) {

  /** Parses a request; throws {@link JmapRequestException} if it is malformed. */
  public static JmapRequest read(JsonNode json) {
    JsonNode using = json.path("using");
    JsonNode calls = json.path("methodCalls");
    if (!using.isArray() || !calls.isArray()) {
      throw JmapRequestException.notRequest(
          "the request must be an object with using and methodCalls");
    }
    List<String> capabilities = new ArrayList<>();
    using.forEach(each -> capabilities.add(text(each, "using must be a list of strings")));
    List<JmapInvocation> invocations = new ArrayList<>(calls.size());
    calls.forEach(each -> invocations.add(JmapInvocation.read(each)));
    return new JmapRequest(capabilities, invocations, createdIds(json.path("createdIds")));
  }

  private static Optional<Map<String, String>> createdIds(JsonNode json) {
    if (json.isMissingNode() || json.isNull()) {
      return Optional.empty();
    }
    if (!json.isObject()) {
      throw JmapRequestException.notRequest("createdIds must be an object");
    }
    Map<String, String> ids = new LinkedHashMap<>();
    json.properties()
        .forEach(
            each ->
                ids.put(
                    each.getKey(), text(each.getValue(), "the values of createdIds must be ids")));
    return Optional.of(ids);
  }

  private static String text(JsonNode json, String errorDetail) {
    if (!json.isTextual()) {
      throw JmapRequestException.notRequest(errorDetail);
    }
    return json.textValue();
  }
}
