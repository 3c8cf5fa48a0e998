package dev.staffetta.wire;

import dev.staffetta.model.Refusal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A requested effect, with the continuations for its success and its failure.
 *
 * @param <T> the turn of its protocol
 * @param <P> what the effect is carried out with
 * @param <A> the answer
 */
public record PendingEffect<T, P, A>(
    SessionEffect<P, A> effect, Continuation<T, A> then, Continuation<T, Refusal> refused) {
  private static final Logger LOG = LoggerFactory.getLogger(PendingEffect.class);

  /** How a session goes on. */
  @FunctionalInterface
  public interface Continuation<T, A> {
    /** Takes the answer. */
    void resume(T turn, A answer);
  }

  /** Carries the effect out. Never fails: whoever does not say no but fails is not available. */
  public CompletionStage<SessionInput<T>> run(P surroundings) {
    CompletionStage<A> answer;
    try {
      answer = effect.run(surroundings);
    } catch (RuntimeException failure) {
      answer = CompletableFuture.failedStage(failure);
    }
    return answer.handle((value, failure) -> failure == null ? answered(value) : failed(failure));
  }

  /** The input that the answer is. */
  public SessionInput<T> answered(A answer) {
    return turn -> then.resume(turn, answer);
  }

  private SessionInput<T> failed(Throwable failure) {
    Refusal refusal = Refusal.of(failure);
    if (refusal != failure && refusal != failure.getCause()) {
      LOG.warn("{} failed: {}", effect.getClass().getSimpleName(), failure.toString());
      LOG.debug("{} failed", effect.getClass().getSimpleName(), failure);
    }
    return turn -> refused.resume(turn, refusal);
  }
}
