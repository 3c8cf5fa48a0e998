package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tells whether an account has more mail than one request can erase. Thread-safe. */
record AccountSizes(Folders folders, Mailboxes mailboxes) {
  private static final int MAX_MAILBOXES = 32;
  private static final int MAX_MESSAGES = 1000;

  /** An account whose size cannot be read counts as large. */
  CompletionStage<Boolean> isLarge(AccountId account) {
    return folders
        .tree(account)
        .thenApply(
            tree -> tree.folders().values().stream().flatMap(f -> f.mailbox().stream()).toList())
        .thenCompose(
            all ->
                all.size() > MAX_MAILBOXES
                    ? CompletableFuture.completedStage(true)
                    : hasManyMessages(all))
        .exceptionally(failure -> true);
  }

  private CompletionStage<Boolean> hasManyMessages(List<MailboxId> all) {
    return Stages.map(all, mailbox -> mailboxes.status(mailbox))
        .thenApply(
            statuses ->
                statuses.stream().mapToLong(status -> status.messages()).sum() > MAX_MESSAGES);
  }
}
