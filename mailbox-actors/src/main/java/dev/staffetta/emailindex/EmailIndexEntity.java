package dev.staffetta.emailindex;

import dev.staffetta.emailindex.EmailIndexCommand.IndexQuery;
import dev.staffetta.emailindex.EmailIndexCommand.QueryFinished;
import dev.staffetta.emailindex.EmailIndexCommand.Signal;
import dev.staffetta.jmap.mail.index.AccountEmailIndex;
import dev.staffetta.journal.StoreExtension;
import dev.staffetta.model.Refusal;
import dev.staffetta.sharding.ChunkedReplySender;
import dev.staffetta.sharding.EntityHost;
import dev.staffetta.sharding.EntityReply;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * The entity that holds one account's Email index while it is in use. Everything in it is derived
 * from the mailboxes and the store, so it may stop at any time and its successor gives the same
 * results. Callers that are waiting at that moment are told to retry.
 */
final class EmailIndexEntity extends AbstractBehavior<EmailIndexCommand> {
  private final AccountEmailIndex index;
  private final EntityHost<EmailIndexCommand> place;

  /** Questions that it is at work on. */
  private final Set<IndexQuery<?>> asked = new LinkedHashSet<>();

  private final AccountStatePublisher followers;
  private final WritePublisher writes;
  private final Runnable stopListening;

  /** Empty once it has run. */
  private Optional<Runnable> onFirstUse;

  /**
   * An index.
   *
   * @param account its address
   * @param onFirstUse run when the index is first needed, which the change feed does not
   */
  static Behavior<EmailIndexCommand> create(
      String account,
      AccountEmailIndex index,
      EntityHost<EmailIndexCommand> place,
      Duration idleTimeout,
      Runnable onFirstUse) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setReceiveTimeout(idleTimeout, Signal.IDLE);
                  return new EmailIndexEntity(
                      account,
                      context,
                      new AccountStatePublisher(context, timers, index),
                      new WritePublisher(context, timers),
                      index,
                      place,
                      onFirstUse);
                }));
  }

  private EmailIndexEntity(
      String account,
      ActorContext<EmailIndexCommand> context,
      AccountStatePublisher followers,
      WritePublisher writes,
      AccountEmailIndex index,
      EntityHost<EmailIndexCommand> place,
      Runnable onFirstUse) {
    super(context);
    this.followers = followers;
    this.writes = writes;
    this.onFirstUse = Optional.of(onFirstUse);
    this.index = index;
    this.place = place;
    ActorRef<EmailIndexCommand> self = context.getSelf();
    this.stopListening =
        StoreExtension.of(context.getSystem()).onWrite(account, () -> self.tell(Signal.WRITTEN));
  }

  @Override
  public Receive<EmailIndexCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(EmailIndexCommand.class, this::onCommand)
        .onSignal(PostStop.class, stopped -> refuseAll())
        .build();
  }

  private Behavior<EmailIndexCommand> onCommand(EmailIndexCommand command) {
    if (command instanceof EmailIndexCommand.Subscribe
        || (command instanceof IndexQuery && !(command instanceof EmailIndexCommand.GetVersions))) {
      onFirstUse.ifPresent(Runnable::run);
      onFirstUse = Optional.empty();
    }
    if (command instanceof IndexQuery<?> question) {
      return onAsked(question);
    } else if (command instanceof QueryFinished<?> answered) {
      return onAnswered(answered);
    } else if (command instanceof EmailIndexCommand.Subscribe follow) {
      followers.add(follow.follower());
      return this;
    } else if (command instanceof EmailIndexCommand.Unsubscribe unfollow) {
      followers.remove(unfollow.follower());
      return this;
    } else if (command instanceof EmailIndexCommand.SubscribeToWrites subscribe) {
      writes.add(subscribe.subscriber());
      return this;
    } else if (command instanceof EmailIndexCommand.UnsubscribeFromWrites unsubscribe) {
      writes.remove(unsubscribe.subscriber());
      return this;
    } else if (command instanceof EmailIndexCommand.StatesRead found) {
      followers.onStatesRead(found.states());
      return this;
    }
    return switch ((Signal) command) {
      case WRITTEN -> {
        followers.onWrite();
        writes.onWrite();
        yield this;
      }
      case PUBLISH -> {
        writes.publish();
        yield this;
      }
      case LOOK -> {
        followers.readStates();
        yield this;
      }
      case IDLE -> onIdle();
      case STOP -> Behaviors.stopped();
    };
  }

  private <R> Behavior<EmailIndexCommand> onAsked(IndexQuery<R> question) {
    asked.add(question);
    getContext()
        .pipeToSelf(
            question.answer(index),
            (answer, failure) ->
                new QueryFinished<>(
                    question,
                    failure == null
                        ? EntityReply.done(answer)
                        : EntityReply.refused(Refusal.of(failure))));
    return this;
  }

  private <R> Behavior<EmailIndexCommand> onAnswered(QueryFinished<R> answered) {
    IndexQuery<R> question = answered.question();
    asked.remove(question);
    if (answered.answer() instanceof EntityReply.Done<R> done) {
      question
          .chunked(done.value())
          .ifPresentOrElse(
              parcel -> ChunkedReplySender.answer(getContext(), question.replyTo(), parcel),
              () -> question.replyTo().tell(done));
    } else {
      question.replyTo().tell(answered.answer());
    }
    return this;
  }

  private Behavior<EmailIndexCommand> onIdle() {
    if (asked.isEmpty() && followers.isEmpty() && writes.isEmpty()) {
      place.passivate(getContext().getSelf());
    }
    return this;
  }

  private Behavior<EmailIndexCommand> refuseAll() {
    stopListening.run();
    asked.forEach(question -> question.refuse(Refusal.Code.UNAVAILABLE, "the index moves"));
    return this;
  }
}
