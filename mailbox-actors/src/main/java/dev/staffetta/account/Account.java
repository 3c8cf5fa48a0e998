package dev.staffetta.account;

import dev.staffetta.account.AccountCommand.CountRecipients;
import dev.staffetta.account.AccountCommand.FinishTask;
import dev.staffetta.account.AccountCommand.FolderDeletion;
import dev.staffetta.account.AccountCommand.LockMaildrop;
import dev.staffetta.account.AccountCommand.Remove;
import dev.staffetta.account.AccountCommand.RenameFolder;
import dev.staffetta.account.AccountCommand.Signal;
import dev.staffetta.account.AccountCommand.StoreChecked;
import dev.staffetta.account.AccountCommand.TaskFailed;
import dev.staffetta.account.AccountCommand.TaskWaitExpired;
import dev.staffetta.account.AccountCommand.UnlockMaildrop;
import dev.staffetta.account.AccountState.MailboxTask;
import dev.staffetta.account.AccountState.Stage;
import dev.staffetta.account.LoginCommand.BrowserLoginResult;
import dev.staffetta.account.LoginCommand.OpenBrowserSession;
import dev.staffetta.account.password.Totp;
import dev.staffetta.config.AccountSettings;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.CommandBatch;
import dev.staffetta.sharding.EntityCommand;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.ResidentEntities;
import dev.staffetta.sharding.StoredEntity;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.javadsl.Effect;

/**
 * The persistent actor of one account. It owns the password, the folder names with their mailbox
 * numbers and UIDVALIDITYs, and the maildrop lock. Only an {@link AccountChange} changes this
 * state.
 *
 * <p>A mailbox is created by assigning it a name and a number here; the mailbox entity asks for
 * them on first use. To delete one, a single event removes the name and records a task, which is
 * retried until the mailbox has replied, however often either entity crashes.
 *
 * <p>The maildrop lock is persisted too. After a crash or a move to another node, the account does
 * not know whether the session holding the lock still exists. That session gets a grace period to
 * reclaim the lock, during which no other session can take it.
 */
public final class Account
    extends StoredEntity<AccountCommand, AccountChange, AccountState, AccountContext> {
  /** The entity type of accounts. */
  public static final EntityTypeKey<AccountCommand> TYPE =
      EntityTypeKey.create(AccountCommand.class, "Account");

  /** How long who deletes a mailbox waits for its messages to be gone. */
  private static final Duration MAX_DELETION_WAIT = Duration.ofMillis(500);

  private static final long BYTES_PER_FOLDER = 256;

  private final AccountId id;
  private final AccountSettings settings;
  private final Clock clock;
  private final long epoch;
  private final ActorContext<AccountCommand> context;
  private final TimerScheduler<AccountCommand> timers;

  // What follows is this incarnation's alone and is used on the actor's thread only.

  private final RecipientRateLimiter recipients;
  private final MailboxTaskRunner chores;
  private final MaildropHolder maildropHolder;
  private final TotpAttemptLimiter wrongCodes = new TotpAttemptLimiter();

  /** An account. */
  public static Behavior<AccountCommand> create(
      AccountId id, AccountSettings settings, AccountCollaborators neighbours, Clock clock) {
    return start(
        AccountCommand.class, start -> new Account(id, settings, neighbours, clock, start));
  }

  private Account(
      AccountId id,
      AccountSettings settings,
      AccountCollaborators neighbours,
      Clock clock,
      StartContext<AccountCommand> start) {
    super(
        persistenceId(id),
        start,
        neighbours.place(),
        new InternalMessages<>(StoreChecked::new, Signal.FLUSH, Signal.STOP),
        settings.snapshotEvery());
    this.id = id;
    this.settings = settings;
    this.clock = clock;
    this.epoch = neighbours.place().recoveryEpoch();
    this.context = start.context();
    this.timers = start.timers();
    this.recipients = new RecipientRateLimiter(settings.submission());
    this.chores = new MailboxTaskRunner(id, neighbours, context);
    this.maildropHolder = new MaildropHolder(context);
    context.setReceiveTimeout(settings.idleTimeout(), Signal.IDLE);
  }

  /** What an account's events are filed under. */
  static String persistenceId(AccountId id) {
    return "Account|" + id.key();
  }

  @Override
  protected Optional<ResidentEntities.Footprint<AccountCommand>> footprint(AccountState state) {
    return Optional.of(
        new ResidentEntities.Footprint<>(BYTES_PER_FOLDER * state.folders().size(), Signal.IDLE));
  }

  @Override
  public AccountState emptyState() {
    return AccountState.absent(id);
  }

  @Override
  protected AccountContext decisionContext(long lastChange) {
    return new AccountContext(clock.instant(), settings, lastChange, epoch);
  }

  @Override
  protected void recovered(AccountState state) {
    if (state.stage() == Stage.ACTIVE && state.epoch() < epoch) {
      // Written before any question is answered: its flush is queued ahead of the store's reply.
      enqueue(new AccountCommand.Renew(context.getSystem().ignoreRef()));
    }
    chores.start(state);
    if (state.maildropLease().isPresent()) {
      maildropHolder.await();
      timers.startSingleTimer(Signal.GRACE_OVER, settings.maildropGrace());
    }
  }

  @Override
  protected void written(AccountState state) {
    chores.start(state);
  }

  @Override
  protected void confirmed(AccountState state) {
    if (isIdle()) {
      leaveIfAbsent(state);
    }
  }

  @Override
  protected void ended() {
    chores.refuseAll();
  }

  /** Some are answered only when a mailbox has done its part, and one watches who asks. */
  @Override
  protected void decide(
      CommandBatch<AccountState, AccountChange, AccountContext> batch,
      EntityCommand<AccountState, AccountChange, AccountContext, ?> command) {
    if (command instanceof RenameFolder rename) {
      if (batch.take(rename).isEmpty()) {
        long target = batch.state().operations().find(rename.operation()).orElseThrow();
        chores.awaitRename(target, rename.replyTo());
      }
    } else if (command instanceof FolderDeletion deletion) {
      delete(batch, deletion);
    } else if (command instanceof Remove remove) {
      if (batch.take(remove).isEmpty()) {
        chores.awaitRemoval(remove.replyTo());
      }
    } else if (command instanceof FinishTask finish) {
      batch.take(finish);
      batch.afterWrite(() -> chores.finished(finish.chore(), batch.state()));
    } else if (command instanceof LockMaildrop lock) {
      lock(batch, lock);
    } else if (command instanceof UnlockMaildrop unlock) {
      if (batch.state().maildropLease().equals(Optional.of(unlock.lease()))) {
        maildropHolder.release();
      }
      batch.take(unlock);
    } else if (command instanceof OpenBrowserSession page) {
      openPage(batch, page);
    } else {
      batch.take(command);
    }
  }

  /** Who deletes a mailbox to make room finds it made, unless that takes long. */
  private void delete(
      CommandBatch<AccountState, AccountChange, AccountContext> batch, FolderDeletion deletion) {
    if (batch.take(deletion).isEmpty()) {
      List<MailboxTask> toDo = batch.state().chores();
      MailboxTask newest = toDo.get(toDo.size() - 1);
      chores.awaitDeletion(newest, deletion.replyTo());
      timers.startSingleTimer(newest, new TaskWaitExpired(newest), MAX_DELETION_WAIT);
    }
  }

  /**
   * Recovery codes are too long to be guessed: by them its owner gets in while somebody guesses.
   */
  private void openPage(
      CommandBatch<AccountState, AccountChange, AccountContext> batch, OpenBrowserSession page) {
    boolean isShort = !page.code().isEmpty() && Totp.isCode(page.code());
    if (isShort && wrongCodes.isLimitReached(clock.instant())) {
      page.refuse(Refusal.Code.LIMIT, "too many wrong codes: wait an hour, or use a recovery code");
    } else if (batch
        .take(page)
        .filter(EntityReply.done(BrowserLoginResult.WRONG_CODE)::equals)
        .isPresent()) {
      wrongCodes.add(clock.instant());
    }
  }

  private void lock(
      CommandBatch<AccountState, AccountChange, AccountContext> batch, LockMaildrop command) {
    boolean isAnothers =
        batch.state().maildropLease().filter(lease -> !lease.equals(command.lease())).isPresent();
    if (isAnothers && maildropHolder.isMissing()) {
      command.refuse(
          Refusal.Code.UNAVAILABLE,
          "the maildrop is still reserved for an earlier session, try again shortly");
    } else if (batch.take(command).isEmpty()) {
      batch.afterWrite(
          () -> {
            timers.cancel(Signal.GRACE_OVER);
            maildropHolder.acquire(command);
          });
    }
  }

  @Override
  protected Effect<AccountChange, AccountState> onOther(
      AccountState state, AccountCommand message) {
    if (message instanceof CountRecipients count) {
      return onCount(state, count);
    } else if (message instanceof TaskFailed failed) {
      chores.failed(failed.chore());
      timers.startSingleTimer(Signal.REMIND, settings.remindAfter());
    } else if (message instanceof TaskWaitExpired lasting) {
      chores.releaseWaiters(lasting.chore());
    } else if (message == Signal.REMIND) {
      chores.start(state);
    } else if (message == Signal.GRACE_OVER) {
      onGraceOver(state);
    } else if (message == Signal.IDLE
        && isIdle()
        && state.maildropLease().isEmpty()
        && state.chores().isEmpty()
        && wrongCodes.isEmpty(clock.instant())) {
      requestPassivation();
    }
    return Effect().none();
  }

  /**
   * What is counted and not written is this incarnation's alone, see {@link RecipientRateLimiter}.
   */
  private Effect<AccountChange, AccountState> onCount(AccountState state, CountRecipients command) {
    try {
      AccountDecisions.requireActive(state);
      List<AccountChange> changes = recipients.count(state.submitted(), command, clock.instant());
      EntityReply<Done> done = EntityReply.done(Done.getInstance());
      if (changes.isEmpty()) {
        command.replyTo().tell(done);
        return Effect().none();
      }
      return Effect().persist(changes).thenRun(after -> command.replyTo().tell(done));
    } catch (Refusal refusal) {
      command.refuse(refusal.code(), refusal.getMessage());
      leaveIfAbsent(state);
      return Effect().none();
    }
  }

  /** The session that had the maildrop has not come forward: it is gone. */
  private void onGraceOver(AccountState state) {
    if (maildropHolder.isMissing()) {
      state
          .maildropLease()
          .ifPresent(lease -> enqueue(new UnlockMaildrop(lease, context.getSystem().ignoreRef())));
    }
  }

  /** What was asked for and is not there leaves memory at once, so that guessing costs little. */
  private void leaveIfAbsent(AccountState state) {
    if (state.stage() != Stage.ACTIVE && state.chores().isEmpty()) {
      requestPassivation();
    }
  }
}
