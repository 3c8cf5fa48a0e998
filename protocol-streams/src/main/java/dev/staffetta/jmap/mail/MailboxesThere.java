package dev.staffetta.jmap.mail;

import dev.staffetta.jmap.CallContext;
import dev.staffetta.jmap.SetCall;
import dev.staffetta.jmap.SetRefused;
import dev.staffetta.ports.MailboxId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The mailboxes that an account has when a call begins, so that an email is either added to all its
 * target mailboxes or rejected before it is added to any.
 */
record MailboxesThere(Set<Long> numbers) {
  /** Those for a call, which may name none. */
  static CompletionStage<MailboxesThere> of(SetCall call, CallContext context) {
    boolean namesSome =
        !call.create().isEmpty()
            || call.update().values().stream()
                .flatMap(patch -> patch.properties().stream())
                .anyMatch(change -> change.getKey().startsWith("mailboxIds"));
    if (!namesSome) {
      return CompletableFuture.completedStage(new MailboxesThere(Set.of()));
    }
    return context
        .ports()
        .folders()
        .tree(context.account())
        .thenApply(
            tree ->
                new MailboxesThere(
                    tree.folders().values().stream()
                        .flatMap(folder -> folder.mailbox().stream())
                        .map(MailboxId::number)
                        .collect(Collectors.toSet())));
  }

  /** Refuses mailboxes that there are not. */
  void require(Set<Long> wanted) {
    for (long mailbox : wanted) {
      if (!numbers.contains(mailbox)) {
        throw SetRefused.invalid("there is no mailbox " + MailIds.ofFolder(mailbox), "mailboxIds");
      }
    }
  }
}
