package dev.staffetta.wire;

import java.util.concurrent.CompletionStage;

/**
 * An asynchronous operation that a session requests. Its string form may be logged, so it must not
 * contain a password.
 *
 * @param <P> what it is carried out with
 * @param <A> the answer
 */
@FunctionalInterface
public interface SessionEffect<P, A> {
  /** Carries it out; a {@link dev.staffetta.model.Refusal} is the answer no. */
  CompletionStage<A> run(P surroundings);
}
