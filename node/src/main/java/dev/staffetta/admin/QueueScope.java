package dev.staffetta.admin;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.QueuedMessage;
import dev.staffetta.ports.Directory;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Selects the outbound messages that a caller may see: those that an account of their domains
 * submitted. The envelope sender does not count, since inbound mail can forge it. A copy that
 * another tenant forwards is left out, since it would show where they forward to.
 */
public final class QueueScope {
  private final Directory directory;

  public QueueScope(Directory directory) {
    this.directory = directory;
  }

  /** The caller's part of one page of messages. */
  public CompletionStage<List<QueuedMessage>> visible(Caller caller, List<QueuedMessage> page) {
    if (caller.isOperator()) {
      return CompletableFuture.completedStage(page);
    }
    Map<AccountId, CompletionStage<AccountId>> submitters = new HashMap<>();
    return Stages.filter(
        page,
        message ->
            message
                .options()
                .submitter()
                .filter(any -> !isForwardedByOthers(caller, message))
                .map(key -> submitters.computeIfAbsent(key, directory::withCurrentAddress))
                .map(found -> found.thenApply(id -> caller.maySee(id.domain(), message.accepted())))
                .orElseGet(() -> CompletableFuture.completedStage(false)));
  }

  /** Forwarding records the sender's own recipient as ORCPT (RFC 3461 5.2.7). */
  private static boolean isForwardedByOthers(Caller caller, QueuedMessage message) {
    return message.recipients().stream()
        .flatMap(
            recipient -> message.options().of(recipient.address()).originalRecipient().stream())
        .map(original -> original.substring(original.lastIndexOf('@') + 1).toLowerCase(Locale.ROOT))
        .anyMatch(domain -> !domain.equals(message.destination()) && !caller.administers(domain));
  }
}
