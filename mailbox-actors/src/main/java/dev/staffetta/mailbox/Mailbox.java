package dev.staffetta.mailbox;

import dev.staffetta.config.MailboxSettings;
import dev.staffetta.mailbox.MailboxCommand.AccountResponse;
import dev.staffetta.mailbox.MailboxCommand.Change;
import dev.staffetta.mailbox.MailboxCommand.Copy;
import dev.staffetta.mailbox.MailboxCommand.Delete;
import dev.staffetta.mailbox.MailboxCommand.Move;
import dev.staffetta.mailbox.MailboxCommand.MoveAnswered;
import dev.staffetta.mailbox.MailboxCommand.PurgeNextBatch;
import dev.staffetta.mailbox.MailboxCommand.Read;
import dev.staffetta.mailbox.MailboxCommand.Signal;
import dev.staffetta.mailbox.MailboxCommand.StoreChecked;
import dev.staffetta.mailbox.MailboxCommand.Subscribe;
import dev.staffetta.mailbox.MailboxCommand.TakeRecent;
import dev.staffetta.mailbox.MailboxCommand.Unsubscribe;
import dev.staffetta.mailbox.MailboxState.Stage;
import dev.staffetta.model.MailboxEvent;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.sharding.CommandBatch;
import dev.staffetta.sharding.EntityCommand;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.ResidentEntities;
import dev.staffetta.sharding.StateQuery;
import dev.staffetta.sharding.StoredEntity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.javadsl.Effect;

/**
 * The persistent actor of one mailbox. It owns the messages, flags and UIDs, which change only
 * through a {@link MailboxChange}. Deliveries to a busy INBOX share one fsync; see {@link
 * StoredEntity}.
 *
 * <p><b>Existence.</b> An empty mailbox has no stored state. An actor that finds none asks its
 * account whether the mailbox exists before it handles a command, so that a write cannot create a
 * mailbox. It also asks if it has written nothing since the store was restored from a backup,
 * because the account then has a new UIDVALIDITY for it.
 *
 * <p><b>Loading.</b> A large mailbox recovers from the root of its snapshot and the segments that
 * later events touch. That serves SELECT, STATUS and deliveries; other commands wait in {@link
 * MessageLoadGate} until the rest is read. If that fails, the actor stops and recovers anew.
 *
 * <p><b>Moves.</b> A move persists its intent ({@code MoveStarted}), copies to the target under its
 * operation id, and only then removes the messages ({@code MoveFinished}). After a crash, an
 * unfinished move is repeated from the copy step, which the target deduplicates by that id.
 * Commands that touch the moving messages wait.
 *
 * <p><b>Deletion.</b> Messages are deleted in batches, and an interrupted deletion resumes.
 * Normally the account removes the name first. For "delete only if empty" the mailbox is deleted
 * before its name, so that no message can arrive in between.
 */
public final class Mailbox
    extends StoredEntity<MailboxCommand, MailboxChange, MailboxState, MailboxContext> {
  private static final long BYTES_PER_MESSAGE = 64;

  private final MailboxId id;
  private final MailboxSettings settings;
  private final MailboxLimits limits;
  private final MailboxCollaborators neighbours;
  private final ActorContext<MailboxCommand> context;
  private final TimerScheduler<MailboxCommand> timers;

  // What follows is this incarnation's alone and is used on the actor's thread only.

  private final MailboxExistenceCheck existence;
  private final PendingReplies waits = new PendingReplies();
  private final MessageTransferSender offers;
  private final MessageLoadGate loading;
  private final MailboxSubscribers subscribers = new MailboxSubscribers();

  /** What subscribers are told once it is written. */
  private final List<MailboxEvent.Changed> news = new ArrayList<>();

  /** A mailbox. */
  public static Behavior<MailboxCommand> create(
      MailboxId id, MailboxSettings settings, MailboxCollaborators neighbours) {
    return start(MailboxCommand.class, start -> new Mailbox(id, settings, neighbours, start));
  }

  private Mailbox(
      MailboxId id,
      MailboxSettings settings,
      MailboxCollaborators neighbours,
      StartContext<MailboxCommand> start) {
    super(
        "Mailbox|" + id,
        start,
        neighbours.place(),
        new InternalMessages<>(StoreChecked::new, Signal.FLUSH, Signal.STOP),
        settings.snapshotEvery());
    this.id = id;
    this.settings = settings;
    this.limits = MailboxLimits.of(settings);
    this.neighbours = neighbours;
    this.context = start.context();
    this.timers = start.timers();
    this.existence = new MailboxExistenceCheck(neighbours.place().recoveryEpoch());
    this.offers = new MessageTransferSender(neighbours, context);
    this.loading = new MessageLoadGate(context);
    context.setReceiveTimeout(settings.idleTimeout(), Signal.IDLE);
  }

  @Override
  protected Optional<ResidentEntities.Footprint<MailboxCommand>> footprint(MailboxState state) {
    return Optional.of(
        new ResidentEntities.Footprint<>(BYTES_PER_MESSAGE * state.messages().size(), Signal.IDLE));
  }

  @Override
  public MailboxState emptyState() {
    return MailboxState.absent(id);
  }

  @Override
  protected MailboxContext decisionContext(long lastChange) {
    return new MailboxContext(
        limits,
        existence.newUidValidity(),
        existence.epoch(),
        subscribers,
        context.getSelf(),
        Instant.now());
  }

  @Override
  protected int batchBytes() {
    return settings.batchBytes();
  }

  @Override
  protected void recovered(MailboxState state) {
    goOn(state);
  }

  /** Carries on what the state says is unfinished. */
  private void goOn(MailboxState state) {
    offers.move(state);
    if (state.stage() == Stage.DELETED && !state.messages().isEmpty()) {
      ActorRef<EntityReply<Done>> nobody = context.getSystem().ignoreRef();
      context.pipeToSelf(
          neighbours.retentionOfDeleted(id),
          (retention, failure) ->
              failure == null ? new PurgeNextBatch(retention, nobody) : Signal.UNANSWERED);
    }
  }

  // Changes.

  /** Some have to wait; some are answered only when another mailbox has done its part. */
  @Override
  protected void decide(
      CommandBatch<MailboxState, MailboxChange, MailboxContext> batch,
      EntityCommand<MailboxState, MailboxChange, MailboxContext, ?> command) {
    Change<?> change = (Change<?>) command;
    if (loading.holds(change, batch.state())) {
      return;
    }
    if (change.isForOpenMailbox() && !existence.isOpen(batch.state())) {
      askAccount(change);
    } else if (change.mustWait(batch.state())) {
      waits.stashUntilMoved(change);
    } else if (change instanceof Copy copy) {
      MailboxState source = batch.state();
      if (batch.take(copy).isEmpty()) {
        batch.afterWrite(() -> offers.copy(source, copy));
      }
    } else if (change instanceof Move move) {
      if (batch.take(move).isEmpty()) {
        waits.awaitMove(move.operation(), move.replyTo());
      }
    } else if (change instanceof MoveAnswered moved) {
      moveAnswered(batch, moved);
    } else if (change instanceof Delete delete) {
      existence.markDeleted(delete.uidValidity());
      if (batch.take(delete).isEmpty()) {
        waits.awaitDeletion(delete.replyTo());
      }
    } else {
      batch.take(change);
    }
  }

  private void moveAnswered(
      CommandBatch<MailboxState, MailboxChange, MailboxContext> batch, MoveAnswered moved) {
    offers.onReply(moved.operation());
    if (moved.needsRetry()) {
      remindLater();
    } else {
      batch
          .take(moved)
          .ifPresent(
              answer ->
                  batch.afterWrite(
                      () -> waits.onMoved(moved.operation(), answer).forEach(this::enqueue)));
    }
  }

  @Override
  protected MailboxState changed(MailboxState before, MailboxChange change) {
    MailboxState after = super.changed(before, change);
    if (!subscribers.isEmpty()) {
      change.sessionEvent(before, after).ifPresent(news::add);
    }
    return after;
  }

  @Override
  protected void written(MailboxState state) {
    subscribers.publish(news, state.visibleUidValidity());
    news.clear();
    if (state.stage() == Stage.DELETED) {
      subscribers.publishDeleted();
      if (state.messages().isEmpty()) {
        waits.onDeleted();
      }
    }
    goOn(state);
  }

  // Questions.

  @Override
  protected <R> void answer(
      StateQuery<MailboxState, MailboxContext, R> question,
      MailboxState state,
      MailboxContext circumstances) {
    if (loading.holds((Read<?>) question, state)) {
      return;
    }
    if (!existence.isOpen(state)) {
      askAccount((Read<?>) question);
      return;
    }
    MailboxState open = state.opened(existence.newUidValidity());
    super.answer(question, open, circumstances);
    if (question instanceof Subscribe subscribe) {
      subscribed(open, subscribe);
    }
  }

  // Whether the mailbox exists.

  /** Has a command wait until the account has said whether there is a mailbox for it. */
  private void askAccount(MailboxCommand command) {
    existence.await(command);
    askAccount();
  }

  private void askAccount() {
    if (existence.startLookup()) {
      context.pipeToSelf(
          neighbours.uidValidity(id),
          (uidValidity, failure) ->
              failure == null ? new AccountResponse(uidValidity) : Signal.UNANSWERED);
    }
  }

  private void onAccountSaid(MailboxState state, AccountResponse account) {
    List<MailboxCommand> commands = existence.onLookupResult(state, account.uidValidity());
    if (state.stage() == Stage.DELETED
        && account.uidValidity().equals(OptionalLong.of(state.uidValidity()))) {
      // Who had it deleted has died before the account heard of it.
      var unused = neighbours.notifyDeleted(id);
    }
    resume(state, commands);
  }

  /** Takes up commands that had to wait. */
  private void resume(MailboxState state, List<MailboxCommand> commands) {
    for (MailboxCommand command : commands) {
      if (command instanceof Read<?> question) {
        answer(question, state, decisionContext(0));
      } else if (command instanceof Change<?> change) {
        enqueue(change);
      }
    }
    if (commands.isEmpty()) {
      leaveIfIdle(state);
    }
  }

  // Sessions.

  private void subscribed(MailboxState state, Subscribe command) {
    if (subscribers.add(command.subscriber(), command.access())) {
      context.watchWith(command.subscriber(), new Unsubscribe(command.subscriber()));
    }
    if (command.access() == Mailboxes.Access.READ_WRITE) {
      takeRecent(state);
    }
  }

  private void onUnsubscribe(MailboxState state, Unsubscribe command) {
    context.unwatch(command.subscriber());
    if (subscribers.remove(command.subscriber())) {
      takeRecent(state);
    }
  }

  /** Nobody waits for this to be written: after a crash a message is \\Recent once more. */
  private void takeRecent(MailboxState state) {
    if (state.recentFrom() < state.uidNext()) {
      enqueue(new TakeRecent(context.getSystem().ignoreRef()));
    }
  }

  // What else it is told.

  @Override
  protected Effect<MailboxChange, MailboxState> onOther(
      MailboxState state, MailboxCommand message) {
    if (message instanceof Unsubscribe command) {
      onUnsubscribe(state, command);
    } else if (message instanceof AccountResponse account) {
      onAccountSaid(state, account);
    } else if (message == Signal.UNANSWERED) {
      existence.onLookupFailed();
      remindLater();
    } else if (message == Signal.REMIND) {
      askAccount();
      goOn(state);
    } else if (message == Signal.LOADED) {
      resume(state, loading.release());
    } else if (message == Signal.NOT_LOADED) {
      loading.refuseAll();
      requestPassivation();
    } else if (message == Signal.IDLE) {
      leaveIfIdle(state);
    }
    return Effect().none();
  }

  private void remindLater() {
    timers.startSingleTimer(Signal.REMIND, settings.remindAfter());
  }

  private void leaveIfIdle(MailboxState state) {
    if (isIdle()
        && subscribers.isEmpty()
        && existence.isIdle()
        && loading.isIdle()
        && state.moves().isEmpty()
        && (state.stage() == Stage.OPEN || state.messages().isEmpty())) {
      requestPassivation();
    }
  }

  /** Whoever waits for another mailbox asks again, and finds what was written. */
  @Override
  protected void ended() {
    waits.refuseAll();
    existence.refuseAll();
    loading.refuseAll();
  }
}
