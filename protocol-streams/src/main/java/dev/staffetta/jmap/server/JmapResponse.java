package dev.staffetta.jmap.server;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.jmap.JmapJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The response to a request (RFC 8620 3.4).
 *
 * @param createdIds present only if the request had them
 * @param sessionState the current state of the session object
 */
public record JmapResponse(
    List<JmapInvocation> methodResponses,
    Optional<Map<String, String>> createdIds,
    String sessionState) {

  /** The response as JSON. */
  public ObjectNode json() {
    ObjectNode json = JmapJson.object();
    ArrayNode responses = json.putArray("methodResponses");
    methodResponses.forEach(response -> responses.add(response.json()));
    createdIds.ifPresent(
        ids -> {
          ObjectNode created = json.putObject("createdIds");
          ids.forEach(created::put);
        });
    return json.put("sessionState", sessionState);
  }

  /** Returns a copy with the session state after the request. */
  public JmapResponse withSessionState(String state) {
    return new JmapResponse(methodResponses, createdIds, state);
  }
}
