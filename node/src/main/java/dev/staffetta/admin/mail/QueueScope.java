package dev.staffetta.admin.mail;

import dev.staffetta.admin.endpoint.AdminRequest;
import dev.staffetta.admin.endpoint.Caller;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.QueuedMessage;
import dev.staffetta.ports.Directory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Selects the outbound messages that a caller may see: those that an account of their domains
 * submitted, unless it administers another. The envelope sender does not count, since inbound mail
 * can forge it. A copy that another tenant forwards is left out, since it would show where they
 * forward to.
 */
public final class QueueScope {
  private final Directory directory;

  public QueueScope(Directory directory) {
    this.directory = directory;
  }

  /** Filters a page down to the messages that the caller may see. */
  public CompletionStage<List<QueuedMessage>> visible(
      AdminRequest request, List<QueuedMessage> page) {
    Caller caller = request.caller();
    if (caller.isOperator()) {
      return CompletableFuture.completedStage(page);
    }
    Map<AccountId, CompletionStage<Optional<AccountId>>> submitters = new HashMap<>();
    return Stages.filter(
        page,
        message ->
            message
                .options()
                .submitter()
                .filter(any -> !isForwardedByOthers(caller, message))
                .map(key -> submitters.computeIfAbsent(key, any -> managed(request, key)))
                .map(
                    found ->
                        found.thenApply(
                            id ->
                                id.filter(own -> caller.maySee(own.domain(), message.accepted()))
                                    .isPresent()))
                .orElseGet(() -> CompletableFuture.completedStage(false)));
  }

  /** The account at its current address, if the caller may manage it. */
  private CompletionStage<Optional<AccountId>> managed(AdminRequest request, AccountId key) {
    return directory
        .withCurrentAddress(key)
        .thenCompose(
            account ->
                request.caller().administers(account.domain())
                    ? request
                        .mayManage(account)
                        .thenApply(isAllowed -> Optional.of(account).filter(any -> isAllowed))
                    : CompletableFuture.completedStage(Optional.empty()));
  }

  static boolean isForwardedByOthers(Caller caller, QueuedMessage message) {
    return message
        .forwardedBy()
        .map(
            domains ->
                domains.stream().anyMatch(domain -> !caller.maySee(domain, message.accepted())))
        .orElseGet(() -> mayBeForwarded(message));
  }

  /**
   * Guesses whether a message queued by an earlier release was forwarded. Forwarding always left an
   * ORCPT (RFC 3461 5.2.7), but the client may have chosen it, so it does not identify the alias's
   * owner.
   */
  private static boolean mayBeForwarded(QueuedMessage message) {
    return message.recipients().stream()
        .anyMatch(
            recipient ->
                message
                    .options()
                    .of(recipient.address())
                    .originalRecipient()
                    .filter(original -> !original.equalsIgnoreCase("rfc822;" + recipient.address()))
                    .isPresent());
  }
}
