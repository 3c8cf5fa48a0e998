package dev.staffetta.jmap;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.model.Refusal;
import java.util.Collection;

/**
 * Why one object was not created, updated or destroyed, while others may have been (RFC 8620 5.3).
 *
 * @param type as RFC 8620 5.3 or the type of data names it
 * @param details further members, such as {@code properties} or {@code existingId}
 */
public record SetError(String type, String description, ObjectNode details) {
  /** Without more than a sentence. */
  public SetError(String type, String description) {
    this(type, description, JmapJson.object());
  }

  /** Some properties may not be so. */
  public static SetError invalidProperties(String description, Collection<String> properties) {
    ObjectNode details = JmapJson.object();
    details.set("properties", JmapJson.strings(properties));
    return new SetError("invalidProperties", description, details);
  }

  /** There is no such object. */
  public static SetError notFound() {
    return new SetError("notFound", "no such object");
  }

  /** What one object failed with: a {@link SetErrorException}, or a port's refusal. */
  public static SetError of(Throwable failure) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof SetErrorException refused) {
        return refused.error();
      }
    }
    Refusal refusal = Refusal.of(failure);
    return new SetError(
        switch (refusal.code()) {
          case OVERQUOTA -> "overQuota";
          case TOOBIG -> "tooLarge";
          case LIMIT -> "rateLimit";
          case NONEXISTENT -> "notFound";
          case ALREADYEXISTS -> "alreadyExists";
          case NOPERM, CANNOT, LOOP -> "forbidden";
          // RFC 8620 has no word for it in an object's place.
          case UNAVAILABLE, INUSE -> "serverUnavailable";
        },
        refusal.getMessage());
  }

  /** As it stands in a response. */
  public ObjectNode json() {
    return details.deepCopy().put("type", type).put("description", description);
  }
}
