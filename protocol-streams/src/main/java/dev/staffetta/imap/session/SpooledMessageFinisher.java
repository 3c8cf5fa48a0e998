package dev.staffetta.imap.session;

import dev.staffetta.ports.Spool;
import dev.staffetta.ports.SpooledMessage;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Finishes a fully received message, passes it on to be stored, and releases it from the spool. */
final class SpooledMessageFinisher {
  private SpooledMessageFinisher() {}

  /** Places a message that has ended; nothing is left of it in the spool then. */
  static <A> CompletionStage<A> finishAndStore(
      ImapEnvironment surroundings,
      Spool.Writer message,
      Function<SpooledMessage, CompletionStage<A>> placing) {
    surroundings.handOver(message);
    return message
        .finish()
        .whenComplete(
            (spooled, failure) -> {
              if (failure != null) {
                message.discard();
              }
            })
        .thenCompose(
            spooled -> placing.apply(spooled).whenComplete((placed, failure) -> spooled.release()));
  }
}
