package dev.staffetta.jmap;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The objects that a request has created, by the creation ids that the client chose; later calls
 * refer to them as {@code #id} (RFC 8620 5.3). Changed by one method call at a time, possibly on
 * different threads.
 */
public final class CreatedIds {
  private final Map<String, String> ids = new LinkedHashMap<>();

  /** Those that the client knows from earlier requests. */
  CreatedIds(Map<String, String> earlier) {
    ids.putAll(earlier);
  }

  /** None yet. */
  public static CreatedIds none() {
    return new CreatedIds(Map.of());
  }

  /** Something was created. */
  public synchronized void add(String creationId, String id) {
    ids.put(creationId, id);
  }

  /**
   * An id as a client writes it, {@code #id} for what it has just created; empty: nothing was
   * created by that name.
   */
  public synchronized Optional<String> resolve(String id) {
    return id.startsWith("#") ? Optional.ofNullable(ids.get(id.substring(1))) : Optional.of(id);
  }

  /** The same; what nothing was created by stays as it is written, and names nothing. */
  public String resolveOrKeep(String id) {
    return resolve(id).orElse(id);
  }

  /** All. */
  synchronized Map<String, String> all() {
    return Map.copyOf(ids);
  }
}
