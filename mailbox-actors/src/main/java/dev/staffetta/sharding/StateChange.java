package dev.staffetta.sharding;

import dev.staffetta.journal.SpaceFreeingEvent;

/**
 * A persisted change to an entity's state.
 *
 * @param <S> the entity's state
 */
public interface StateChange<S> extends SpaceFreeingEvent {
  /** The state after this. */
  S applyTo(S state);

  /** Removals are written when the disk is nearly full too. */
  @Override
  default boolean freesSpace() {
    return false;
  }
}
