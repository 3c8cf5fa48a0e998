package dev.staffetta.imap.session;

import dev.staffetta.ports.Spool;
import dev.staffetta.ports.SpooledMessage;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Finishes a fully received message, passes it on to be stored, and releases it from the spool. */
final class SpooledMessageFinisher {
  private SpooledMessageFinisher() {}

  /** Finishes a received message and stores it, leaving nothing in the spool afterwards. */
  static <A> CompletionStage<A> finishAndStore(
      ImapEnvironment environment,
      Spool.Writer message,
      Function<SpooledMessage, CompletionStage<A>> store) {
    environment.handOver(message);
    return message
        .finish()
        .whenComplete(
            (spooled, failure) -> {
              if (failure != null) {
                message.discard();
              }
            })
        .thenCompose(
            spooled -> store.apply(spooled).whenComplete((stored, failure) -> spooled.release()));
  }
}
