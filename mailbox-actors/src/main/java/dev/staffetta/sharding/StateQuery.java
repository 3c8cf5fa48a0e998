package dev.staffetta.sharding;

import java.util.Optional;

/**
 * A query that is answered from an entity's state, once that state is confirmed to be current.
 *
 * @param <S> the entity's state
 * @param <X> what else the answer depends on
 * @param <R> what is answered
 */
public interface StateQuery<S, X, R> extends EntityRequest<R> {
  /** The answer; throws {@link dev.staffetta.model.Refusal} for no. */
  R answer(S state, X context);

  /** The answer in parts, where it may be too large for one message between nodes. */
  default Optional<ChunkedReply<R>> chunked(R answer, S state) {
    return Optional.empty();
  }
}
