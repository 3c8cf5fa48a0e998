package dev.staffetta.mails;

import dev.staffetta.jmap.mail.index.MailIndex;
import dev.staffetta.journal.StoreExtension;
import dev.staffetta.mails.MailsCommand.Answered;
import dev.staffetta.mails.MailsCommand.Asked;
import dev.staffetta.mails.MailsCommand.Signal;
import dev.staffetta.ports.Refusal;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.ParcelKeeper;
import dev.staffetta.sharding.Place;
import java.time.Duration;
import java.util.LinkedHashSet;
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
final class AccountIndex extends AbstractBehavior<MailsCommand> {
  private final MailIndex index;
  private final Place<MailsCommand> place;

  /** Questions that it is at work on. */
  private final Set<Asked<?>> asked = new LinkedHashSet<>();

  private final Followers followers;
  private final Runnable stopListening;

  /**
   * An index.
   *
   * @param account its address
   */
  static Behavior<MailsCommand> create(
      String account, MailIndex index, Place<MailsCommand> place, Duration idleTimeout) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setReceiveTimeout(idleTimeout, Signal.IDLE);
                  return new AccountIndex(
                      account, context, new Followers(context, timers, index), index, place);
                }));
  }

  private AccountIndex(
      String account,
      ActorContext<MailsCommand> context,
      Followers followers,
      MailIndex index,
      Place<MailsCommand> place) {
    super(context);
    this.followers = followers;
    this.index = index;
    this.place = place;
    ActorRef<MailsCommand> self = context.getSelf();
    this.stopListening =
        StoreExtension.of(context.getSystem()).onWrite(account, () -> self.tell(Signal.WRITTEN));
  }

  @Override
  public Receive<MailsCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(MailsCommand.class, this::onCommand)
        .onSignal(PostStop.class, stopped -> refuseAll())
        .build();
  }

  private Behavior<MailsCommand> onCommand(MailsCommand command) {
    if (command instanceof Asked<?> question) {
      return onAsked(question);
    } else if (command instanceof Answered<?> answered) {
      return onAnswered(answered);
    } else if (command instanceof MailsCommand.Follow follow) {
      followers.add(follow.follower());
      return this;
    } else if (command instanceof MailsCommand.Unfollow unfollow) {
      followers.remove(unfollow.follower());
      return this;
    } else if (command instanceof MailsCommand.Found found) {
      followers.found(found.states());
      return this;
    }
    return switch ((Signal) command) {
      case WRITTEN -> {
        followers.written();
        yield this;
      }
      case LOOK -> {
        followers.look();
        yield this;
      }
      case IDLE -> onIdle();
      case STOP -> Behaviors.stopped();
    };
  }

  private <R> Behavior<MailsCommand> onAsked(Asked<R> question) {
    asked.add(question);
    getContext()
        .pipeToSelf(
            question.answer(index),
            (answer, failure) ->
                new Answered<>(
                    question,
                    failure == null ? Answer.done(answer) : Answer.refused(Refusal.of(failure))));
    return this;
  }

  private <R> Behavior<MailsCommand> onAnswered(Answered<R> answered) {
    Asked<R> question = answered.question();
    asked.remove(question);
    if (answered.answer() instanceof Answer.Done<R> done) {
      question
          .divided(done.value())
          .ifPresentOrElse(
              parcel -> ParcelKeeper.answer(getContext(), question.replyTo(), parcel),
              () -> question.replyTo().tell(done));
    } else {
      question.replyTo().tell(answered.answer());
    }
    return this;
  }

  private Behavior<MailsCommand> onIdle() {
    if (asked.isEmpty() && followers.isEmpty()) {
      place.passivate(getContext().getSelf());
    }
    return this;
  }

  private Behavior<MailsCommand> refuseAll() {
    stopListening.run();
    asked.forEach(question -> question.refuse(Refusal.Code.UNAVAILABLE, "the index moves"));
    return this;
  }
}
