package dev.staffetta.sharding;

import dev.staffetta.model.Refusal;

/**
 * A message to or from an entity: an immutable record of values and actor references. Between
 * nodes, {@link EntityMessageSerializer} serializes it from its components, so it must be listed in
 * {@code dev.staffetta.messages} (application.conf), unless it is {@link LocalOnly}.
 */
public interface EntityMessage {
  /** Tells whoever asked that the answer is no; nothing where nobody waits. */
  default void refuse(Refusal.Code code, String text) {}

  /** About how many bytes it takes, and makes the entity write. */
  default int weightInBytes() {
    return 200;
  }

  /** What an entity tells itself, or is told by its shard: it never leaves its node. */
  interface LocalOnly extends EntityMessage {}
}
