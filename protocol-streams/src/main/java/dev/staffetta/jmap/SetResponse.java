package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Collects the outcome for each object of a {@link SetArguments}. Filled by one step at a time,
 * possibly on different threads.
 */
public final class SetResponse {
  private final JmapCallContext context;
  private final ObjectNode created = JmapJson.object();
  private final ObjectNode updated = JmapJson.object();
  private final ArrayNode destroyed = JmapJson.array();
  private final ObjectNode notCreated = JmapJson.object();
  private final ObjectNode notUpdated = JmapJson.object();
  private final ObjectNode notDestroyed = JmapJson.object();

  /** Of a call that has done nothing yet. */
  public SetResponse(JmapCallContext context) {
    this.context = context;
  }

  /**
   * An object is there now, and later calls may name it by the client's own id.
   *
   * @param properties that the client does not know: its {@code id}, and what the server chose
   */
  public synchronized void created(String creationId, ObjectNode properties) {
    context.created().add(creationId, properties.path("id").asText());
    created.set(creationId, properties);
  }

  public synchronized void notCreated(String creationId, SetError error) {
    notCreated.set(creationId, error.json());
  }

  /** An object is as the client wants it. */
  public synchronized void updated(String id) {
    updated.set(id, NullNode.getInstance());
  }

  /**
   * The same.
   *
   * @param properties that are otherwise than the client knows
   */
  public synchronized void updated(String id, ObjectNode properties) {
    updated.set(id, properties);
  }

  public synchronized void notUpdated(String id, SetError error) {
    notUpdated.set(id, error.json());
  }

  public synchronized void destroyed(String id) {
    destroyed.add(id);
  }

  public synchronized void notDestroyed(String id, SetError error) {
    notDestroyed.set(id, error.json());
  }

  /** The response; what there is none of is {@code null}. */
  public synchronized ObjectNode json(String oldState, String newState) {
    ObjectNode json =
        JmapJson.object()
            .put("accountId", context.accountId())
            .put("oldState", oldState)
            .put("newState", newState);
    put(json, "created", created);
    put(json, "updated", updated);
    json.set("destroyed", destroyed.isEmpty() ? NullNode.getInstance() : destroyed);
    put(json, "notCreated", notCreated);
    put(json, "notUpdated", notUpdated);
    put(json, "notDestroyed", notDestroyed);
    return json;
  }

  private static void put(ObjectNode json, String name, ObjectNode objects) {
    json.set(name, objects.isEmpty() ? NullNode.getInstance() : objects);
  }
}
