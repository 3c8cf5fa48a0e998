package dev.staffetta.smtp.message;

import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.smtp.grammar.SmtpReply;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers one message to each of its recipients separately, for LMTP. An account that two of them
 * lead to gets it once, because its mailbox recognizes the content id. Thread-safe.
 */
final class SeparateDeliveries {
  private static final Logger LOG = LoggerFactory.getLogger(SeparateDeliveries.class);
  private static final int PARALLEL = 16;

  private final String id;
  private final BiFunction<Envelope, SpooledMessage, CompletionStage<Void>> action;
  private final Map<MailAddress, Refusal> refused = new ConcurrentHashMap<>();
  private final Set<MailAddress> delivered = ConcurrentHashMap.newKeySet();

  /**
   * @param id names the message in the log
   */
  SeparateDeliveries(
      String id, BiFunction<Envelope, SpooledMessage, CompletionStage<Void>> action) {
    this.id = id;
    this.action = action;
  }

  /** Fails only if no recipient got it. */
  CompletionStage<Void> deliver(Envelope envelope, SpooledMessage message) {
    List<MailAddress> recipients = envelope.recipients();
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (int from = 0; from < recipients.size(); from += PARALLEL) {
      List<MailAddress> some =
          recipients.subList(from, Math.min(from + PARALLEL, recipients.size()));
      all =
          all.thenCompose(
              done ->
                  CompletableFuture.allOf(
                      some.stream()
                          .map(one -> deliverTo(one, envelope, message))
                          .toArray(CompletableFuture[]::new)));
    }
    return all.thenRun(
        () -> {
          if (delivered.isEmpty()) {
            throw refused.get(recipients.get(0));
          }
        });
  }

  private CompletableFuture<Void> deliverTo(
      MailAddress recipient, Envelope envelope, SpooledMessage message) {
    Envelope single =
        new Envelope(
            envelope.reversePath(),
            List.of(recipient),
            envelope.options().with(Map.of(recipient, envelope.options().of(recipient))));
    return CompletableFuture.completedFuture(single)
        .thenCompose(one -> action.apply(one, message))
        .handle(
            (done, failure) -> {
              if (failure == null) {
                delivered.add(recipient);
              } else {
                refused.put(recipient, Refusal.of(failure));
                LOG.debug(
                    "{}: not delivered to {} ({})",
                    id,
                    recipient,
                    Refusal.of(failure).getMessage());
              }
              return null;
            });
  }

  /** Takes the outcome of the whole, as {@link CompletionStage#handle} passes it. */
  RecipientResults results(SmtpReply reply, Throwable failure) {
    if (failure == null) {
      return new RecipientResults(reply, Map.copyOf(refused));
    }
    if (refused.isEmpty()) {
      throw Refusal.of(failure);
    }
    return new RecipientResults(
        SmtpReply.of(451, "4.3.0", "cannot deliver now, try again later"), Map.copyOf(refused));
  }
}
