package dev.staffetta.account;

import dev.staffetta.account.AccountCommand.LockMaildrop;
import dev.staffetta.account.AccountCommand.Locked;
import dev.staffetta.account.AccountCommand.UnlockMaildrop;
import dev.staffetta.sharding.EntityReply;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Watches the session that holds an account's maildrop lock. The account's state records only that
 * the lock is held; after recovery the holder is unknown until the session reclaims it. Owned by
 * the account's actor and used only on its thread.
 */
final class MaildropHolder {
  private final ActorContext<AccountCommand> context;
  private Optional<ActorRef<EntityReply<Locked>>> session = Optional.empty();
  private boolean isMissing;

  MaildropHolder(ActorContext<AccountCommand> context) {
    this.context = context;
  }

  /** The account is back, and somebody has the maildrop. */
  void await() {
    isMissing = true;
  }

  /** Whether somebody has the maildrop who has not come forward yet. */
  boolean isMissing() {
    return isMissing;
  }

  /** The lock is written: whoever took it has the maildrop, and is told. */
  void acquire(LockMaildrop command) {
    isMissing = false;
    if (!session.equals(Optional.of(command.replyTo()))) {
      session.ifPresent(context::unwatch);
      session = Optional.of(command.replyTo());
      context.watchWith(
          command.replyTo(), new UnlockMaildrop(command.lease(), context.getSystem().ignoreRef()));
    }
    command.replyTo().tell(EntityReply.done(new Locked(context.getSelf())));
  }

  /** Nobody has the maildrop any more. */
  void release() {
    isMissing = false;
    session.ifPresent(context::unwatch);
    session = Optional.empty();
  }
}
