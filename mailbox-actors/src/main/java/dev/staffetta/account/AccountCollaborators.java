package dev.staffetta.account;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.sharding.EntityHost;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** The other entities and services that an account entity calls. */
public interface AccountCollaborators {
  /** Where it is. */
  EntityHost<AccountCommand> place();

  /** Deletes a mailbox with all its messages; completes when nothing is left. May be repeated. */
  CompletionStage<Done> delete(MailboxId mailbox, long uidValidity);

  /**
   * Forgets what is known of an account's owner beside his mail: what he taught, whom he writes to,
   * what his programs noted. May be repeated.
   */
  CompletionStage<Done> forget(AccountId account);

  /**
   * Moves all messages of one mailbox to another. May be repeated.
   *
   * @return fails with a {@code Refusal} when the target would not have them
   */
  CompletionStage<Done> moveAll(MailboxId from, MailboxId to);
}
