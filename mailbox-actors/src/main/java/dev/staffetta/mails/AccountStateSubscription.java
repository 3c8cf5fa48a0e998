package dev.staffetta.mails;

import dev.staffetta.mails.EmailIndexCommand.StateNotification;
import dev.staffetta.mails.EmailIndexCommand.Subscribe;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.sharding.PartitionLeaderWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Subscribes a listener on this node to an account's state changes, and resubscribes when the index
 * moves. It also renews periodically, since the last notification between nodes may be lost with
 * none following.
 */
final class AccountStateSubscription extends AbstractBehavior<Object> {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final RecipientRef<EmailIndexCommand> index;
  private final Runnable stopFollowingLead;
  private final Consumer<EmailIndex.AccountStates> listener;
  private final Duration renewAfter;
  private final TimerScheduler<Object> timers;
  private Optional<EmailIndex.AccountStates> known = Optional.empty();

  /** The incarnation that tells; the dead letters before the first. */
  private ActorRef<EmailIndexCommand> teller;

  /** To itself. */
  enum Signal {
    FOLLOW,
    MOVED,
    CLOSE
  }

  static Behavior<Object> create(
      RecipientRef<EmailIndexCommand> index,
      PartitionLeaderWatch lead,
      Consumer<EmailIndex.AccountStates> listener,
      Duration renewAfter) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new AccountStateSubscription(
                        context, timers, index, lead, listener, renewAfter)));
  }

  private AccountStateSubscription(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      RecipientRef<EmailIndexCommand> index,
      PartitionLeaderWatch lead,
      Consumer<EmailIndex.AccountStates> listener,
      Duration renewAfter) {
    super(context);
    this.timers = timers;
    this.index = index;
    this.listener = listener;
    this.renewAfter = renewAfter;
    this.teller = context.getSystem().deadLetters();
    ActorRef<Object> self = context.getSelf();
    this.stopFollowingLead = lead.onLeaderChange(() -> self.tell(Signal.MOVED));
    follow();
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(StateNotification.class, this::onStanding)
        .onMessageEquals(Signal.FOLLOW, this::follow)
        .onMessageEquals(Signal.MOVED, this::followSoon)
        .onMessageEquals(Signal.CLOSE, Behaviors::stopped)
        .onSignal(Terminated.class, ended -> followSoon())
        .onSignal(
            PostStop.class,
            stopped -> {
              stopFollowingLead.run();
              return this;
            })
        .build();
  }

  private Behavior<Object> follow() {
    index.tell(new Subscribe(getContext().getSelf().narrow()));
    timers.startSingleTimer(Signal.FOLLOW, renewAfter);
    return this;
  }

  private Behavior<Object> followSoon() {
    timers.startSingleTimer(Signal.FOLLOW, RETRY_DELAY);
    return this;
  }

  private Behavior<Object> onStanding(StateNotification standing) {
    if (!standing.index().equals(teller)) {
      getContext().unwatch(teller);
      teller = standing.index();
      getContext().watch(teller);
    }
    if (!known.equals(Optional.of(standing.states()))) {
      known = Optional.of(standing.states());
      listener.accept(standing.states());
    }
    return this;
  }
}
