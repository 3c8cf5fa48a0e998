package dev.staffetta.mailbox;

import dev.staffetta.model.MailboxId;
import dev.staffetta.sharding.EntityHost;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.store.deleted.Retention;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** The other entities that a mailbox entity calls. */
public interface MailboxCollaborators {
  /** Where it is. */
  EntityHost<MailboxCommand> place();

  /**
   * What its account says of a mailbox: its UIDVALIDITY, or that there is none such. Fails when the
   * account does not answer.
   */
  CompletionStage<OptionalLong> uidValidity(MailboxId mailbox);

  /** Tells its account of a mailbox that is deleted, for the name to go as well. */
  CompletionStage<Done> notifyDeleted(MailboxId mailbox);

  /** For how long the messages of a deleted mailbox are kept; empty: they are not. */
  CompletionStage<Optional<Retention>> retentionOfDeleted(MailboxId mailbox);

  /** Offers messages to another mailbox of the account. Fails when it does not answer. */
  CompletionStage<EntityReply<TransferResult>> receive(
      MailboxId target, Function<ActorRef<EntityReply<TransferResult>>, MailboxCommand> command);
}
