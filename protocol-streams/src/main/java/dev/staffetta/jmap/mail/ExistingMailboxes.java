package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.JmapCallContext;
import dev.staffetta.jmap.SetArguments;
import dev.staffetta.jmap.SetErrorException;
import dev.staffetta.model.MailboxId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The mailboxes that an account has when a call begins, so that an email is either added to all its
 * target mailboxes or rejected before it is added to any.
 */
record ExistingMailboxes(Set<Long> numbers) {
  /** Those for a call, which may name none. */
  static CompletionStage<ExistingMailboxes> of(SetArguments call, JmapCallContext context) {
    boolean namesSome =
        !call.create().isEmpty()
            || call.update().values().stream()
                .flatMap(patch -> patch.properties().stream())
                .anyMatch(change -> change.getKey().startsWith("mailboxIds"));
    if (!namesSome) {
      return CompletableFuture.completedStage(new ExistingMailboxes(Set.of()));
    }
    return context
        .ports()
        .folders()
        .tree(context.account())
        .thenApply(
            tree ->
                new ExistingMailboxes(
                    tree.folders().values().stream()
                        .flatMap(folder -> folder.mailbox().stream())
                        .map(MailboxId::number)
                        .collect(Collectors.toSet())));
  }

  /** Refuses mailboxes that there are not. */
  void require(Set<Long> wanted) {
    for (long mailbox : wanted) {
      if (!numbers.contains(mailbox)) {
        throw SetErrorException.invalid(
            "no such mailbox: " + JmapMailIds.ofFolder(mailbox), "mailboxIds");
      }
    }
  }
}
