package dev.staffetta.incoming;

import dev.staffetta.ports.Envelope;
import dev.staffetta.ports.Examiner.Arrival;
import dev.staffetta.ports.Examiner.Refused;
import dev.staffetta.ports.SpooledMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Filter} that never fails: if the filter it wraps does, it either defers the message or
 * returns no verdict.
 */
record LenientFilter(Filter filter, boolean isNeeded) implements Filter {
  private static final Logger log = LoggerFactory.getLogger(LenientFilter.class);

  private static final Opinion LATER =
      new Opinion(
          Optional.of(new Refused("4.7.1", "mail cannot be checked now, try again later")),
          Optional.empty(),
          List.of());

  @Override
  public CompletionStage<Opinion> judge(
      Arrival arrival, Envelope envelope, SpooledMessage message) {
    // Inside a stage, so that whatever is thrown is a failed answer.
    return CompletableFuture.completedStage(message)
        .thenCompose(whole -> filter.judge(arrival, envelope, whole))
        .exceptionally(
            failure -> {
              Throwable why = failure.getCause() == null ? failure : failure.getCause();
              log.warn(
                  "{}: {} without the filter's word, which does not come: {}",
                  arrival.id(),
                  isNeeded ? "not taken" : "taken",
                  why.toString());
              return isNeeded ? LATER : Opinion.NONE;
            });
  }
}
