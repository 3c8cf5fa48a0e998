package dev.staffetta.domain.entity;

import dev.staffetta.model.Refusal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Adds or removes a domain or account, which changes its own entity and the one that lists it.
 *
 * <p>A change to two entities cannot be atomic. The invariant is: <i>whatever exists is listed</i>.
 * An addition is listed first and then created; a removal is deleted first and then unlisted. A
 * crash in between leaves a listed entry that does not exist, which an administrator can see and
 * complete by repeating the call: it runs both steps, and reports ALREADYEXISTS or NONEXISTENT only
 * if neither had anything to do. The step at the entity itself carries an id, so that a duplicate
 * is recognized; the list's reply may then be wrong, which does not matter.
 */
public final class TwoStepChange {
  private TwoStepChange() {}

  /** Turns the refusal of invalid input into a failed stage. */
  public static <T> CompletionStage<T> validate(Supplier<T> check) {
    try {
      return CompletableFuture.completedStage(check.get());
    } catch (Refusal refusal) {
      return CompletableFuture.failedStage(refusal);
    }
  }

  /** Runs both steps in order; refuses if neither had anything to do. */
  public static CompletionStage<Void> run(
      CompletionStage<Boolean> first,
      Supplier<CompletionStage<Boolean>> second,
      Refusal ifNeither) {
    return first.thenCompose(
        firstChanged ->
            second
                .get()
                .thenAccept(
                    secondChanged -> {
                      if (!firstChanged && !secondChanged) {
                        throw ifNeither;
                      }
                    }));
  }
}
