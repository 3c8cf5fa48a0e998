package dev.staffetta.account;

import dev.staffetta.account.AccountCommand.ChoreFailed;
import dev.staffetta.account.AccountCommand.ChoreLasts;
import dev.staffetta.account.AccountCommand.CountRecipients;
import dev.staffetta.account.AccountCommand.Deletion;
import dev.staffetta.account.AccountCommand.FinishChore;
import dev.staffetta.account.AccountCommand.LockMaildrop;
import dev.staffetta.account.AccountCommand.Remove;
import dev.staffetta.account.AccountCommand.RenameFolder;
import dev.staffetta.account.AccountCommand.Signal;
import dev.staffetta.account.AccountCommand.StoreSaid;
import dev.staffetta.account.AccountCommand.UnlockMaildrop;
import dev.staffetta.account.AccountState.Chore;
import dev.staffetta.account.AccountState.Stage;
import dev.staffetta.account.LoginCommand.OpenPage;
import dev.staffetta.account.LoginCommand.PageAnswer;
import dev.staffetta.config.AccountSettings;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Refusal;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.Batch;
import dev.staffetta.sharding.DecidedCommand;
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
  private static final Duration LONGEST_DELETION = Duration.ofMillis(500);

  private final AccountId id;
  private final AccountSettings settings;
  private final Clock clock;
  private final long epoch;
  private final ActorContext<AccountCommand> context;
  private final TimerScheduler<AccountCommand> timers;

  // What follows is this incarnation's alone and is used on the actor's thread only.

  private final RecipientCount recipients;
  private final Chores chores;
  private final MaildropHolder maildropHolder;
  private final WrongCodes wrongCodes = new WrongCodes();

  /** An account. */
  public static Behavior<AccountCommand> create(
      AccountId id, AccountSettings settings, AccountNeighbours neighbours, Clock clock) {
    return start(
        AccountCommand.class, start -> new Account(id, settings, neighbours, clock, start));
  }

  private Account(
      AccountId id,
      AccountSettings settings,
      AccountNeighbours neighbours,
      Clock clock,
      Start<AccountCommand> start) {
    super(
        persistenceId(id),
        start,
        neighbours.place(),
        new OwnWords<>(StoreSaid::new, Signal.FLUSH, Signal.STOP),
        settings.snapshotEvery());
    this.id = id;
    this.settings = settings;
    this.clock = clock;
    this.epoch = neighbours.place().recoveryEpoch();
    this.context = start.context();
    this.timers = start.timers();
    this.recipients = new RecipientCount(settings.submission());
    this.chores = new Chores(id, neighbours, context);
    this.maildropHolder = new MaildropHolder(context);
    context.setReceiveTimeout(settings.idleTimeout(), Signal.IDLE);
  }

  /** What an account's events are filed under. */
  static String persistenceId(AccountId id) {
    return "Account|" + id;
  }

  @Override
  public AccountState emptyState() {
    return AccountState.absent(id);
  }

  @Override
  protected AccountContext circumstances(long lastChange) {
    return new AccountContext(clock.instant(), settings, lastChange, epoch);
  }

  @Override
  protected void recovered(AccountState state) {
    if (state.stage() == Stage.ACTIVE && state.epoch() < epoch) {
      // Written before any question is answered: its flush is queued ahead of the store's reply.
      gather(new AccountCommand.Renew(context.getSystem().ignoreRef()));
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
      Batch<AccountState, AccountChange, AccountContext> batch,
      DecidedCommand<AccountState, AccountChange, AccountContext, ?> command) {
    if (command instanceof RenameFolder rename) {
      if (batch.take(rename).isEmpty()) {
        long target = batch.state().operations().find(rename.operation()).orElseThrow();
        chores.forRename(target, rename.replyTo());
      }
    } else if (command instanceof Deletion deletion) {
      delete(batch, deletion);
    } else if (command instanceof Remove remove) {
      if (batch.take(remove).isEmpty()) {
        chores.forRemoval(remove.replyTo());
      }
    } else if (command instanceof FinishChore finish) {
      batch.take(finish);
      batch.afterwards(() -> chores.finished(finish.chore(), batch.state()));
    } else if (command instanceof LockMaildrop lock) {
      lock(batch, lock);
    } else if (command instanceof UnlockMaildrop unlock) {
      if (batch.state().maildropLease().equals(Optional.of(unlock.lease()))) {
        maildropHolder.leaves();
      }
      batch.take(unlock);
    } else if (command instanceof OpenPage page) {
      openPage(batch, page);
    } else {
      batch.take(command);
    }
  }

  /** Who deletes a mailbox to make room finds it made, unless that takes long. */
  private void delete(Batch<AccountState, AccountChange, AccountContext> batch, Deletion deletion) {
    if (batch.take(deletion).isEmpty()) {
      List<Chore> toDo = batch.state().chores();
      Chore newest = toDo.get(toDo.size() - 1);
      chores.forDeletion(newest, deletion.replyTo());
      timers.startSingleTimer(newest, new ChoreLasts(newest), LONGEST_DELETION);
    }
  }

  /**
   * Recovery codes are too long to be guessed: by them its owner gets in while somebody guesses.
   */
  private void openPage(Batch<AccountState, AccountChange, AccountContext> batch, OpenPage page) {
    boolean isShort = !page.code().isEmpty() && Totp.isCode(page.code());
    if (isShort && wrongCodes.areTooMany(clock.instant())) {
      page.refuse(Refusal.Code.LIMIT, "too many wrong codes: wait an hour, or use a recovery code");
    } else if (batch.take(page).filter(Answer.done(PageAnswer.WRONG_CODE)::equals).isPresent()) {
      wrongCodes.add(clock.instant());
    }
  }

  private void lock(
      Batch<AccountState, AccountChange, AccountContext> batch, LockMaildrop command) {
    boolean isAnothers =
        batch.state().maildropLease().filter(lease -> !lease.equals(command.lease())).isPresent();
    if (isAnothers && maildropHolder.isMissing()) {
      command.refuse(
          Refusal.Code.UNAVAILABLE, "a session that had the maildrop may come back, wait a little");
    } else if (batch.take(command).isEmpty()) {
      batch.afterwards(
          () -> {
            timers.cancel(Signal.GRACE_OVER);
            maildropHolder.took(command);
          });
    }
  }

  @Override
  protected Effect<AccountChange, AccountState> onOther(
      AccountState state, AccountCommand message) {
    if (message instanceof CountRecipients count) {
      return onCount(state, count);
    } else if (message instanceof ChoreFailed failed) {
      chores.failed(failed.chore());
      timers.startSingleTimer(Signal.REMIND, settings.remindAfter());
    } else if (message instanceof ChoreLasts lasting) {
      chores.letGo(lasting.chore());
    } else if (message == Signal.REMIND) {
      chores.start(state);
    } else if (message == Signal.GRACE_OVER) {
      onGraceOver(state);
    } else if (message == Signal.IDLE
        && isIdle()
        && state.maildropLease().isEmpty()
        && state.chores().isEmpty()
        && wrongCodes.isEmpty(clock.instant())) {
      leave();
    }
    return Effect().none();
  }

  /** What is counted and not written is this incarnation's alone, see {@link RecipientCount}. */
  private Effect<AccountChange, AccountState> onCount(AccountState state, CountRecipients command) {
    try {
      AccountDecisions.requireActive(state);
      List<AccountChange> changes =
          recipients.count(state.submitted(), command.recipients(), clock.instant());
      Answer<Done> done = Answer.done(Done.getInstance());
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
          .ifPresent(lease -> gather(new UnlockMaildrop(lease, context.getSystem().ignoreRef())));
    }
  }

  /** What was asked for and is not there leaves memory at once, so that guessing costs little. */
  private void leaveIfAbsent(AccountState state) {
    if (state.stage() != Stage.ACTIVE && state.chores().isEmpty()) {
      leave();
    }
  }
}
