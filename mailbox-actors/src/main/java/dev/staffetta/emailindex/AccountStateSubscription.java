package dev.staffetta.emailindex;

import dev.staffetta.emailindex.EmailIndexCommand.Notification;
import dev.staffetta.model.AccountId;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.PartitionLeaderWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;

/**
 * Subscribes a listener on this node to an account's state changes, and resubscribes when the index
 * moves. It also renews periodically, since the last notification between nodes may be lost with
 * none following.
 */
final class AccountStateSubscription extends AbstractBehavior<Object> {
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** A renewal costs next to nothing. */
  private static final Duration RENEW_AFTER = Duration.ofSeconds(30);

  private final RecipientRef<EmailIndexCommand> index;
  private final Runnable stopFollowingLead;
  private final Function<ActorRef<Object>, Optional<EmailIndexCommand>> request;
  private final Consumer<Notification> listener;
  private final TimerScheduler<Object> timers;
  private Optional<Notification> known = Optional.empty();

  /** The incarnation that tells; the dead letters before the first. */
  private ActorRef<EmailIndexCommand> teller;

  /** To itself. */
  enum Signal {
    FOLLOW,
    MOVED,
    CLOSE
  }

  /**
   * Starts a subscription.
   *
   * @param request makes the command that subscribes an actor; empty: it cannot be sent yet
   * @return ends it
   */
  static Runnable start(
      EntitySharding shards,
      AccountId account,
      Function<ActorRef<Object>, Optional<EmailIndexCommand>> request,
      Consumer<Notification> listener) {
    Supplier<EntityRef<EmailIndexCommand>> index =
        () -> shards.entity(ShardedEmailIndex.TYPE, account.key());
    PartitionLeaderWatch lead = shards.leaderWatch(index.get());
    Behavior<Object> behavior =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers ->
                        new AccountStateSubscription(
                            context, timers, index.get(), lead, request, listener)));
    return shards.sessionActors().start("mails-follower", Signal.CLOSE, handle -> behavior)::close;
  }

  private AccountStateSubscription(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      RecipientRef<EmailIndexCommand> index,
      PartitionLeaderWatch lead,
      Function<ActorRef<Object>, Optional<EmailIndexCommand>> request,
      Consumer<Notification> listener) {
    super(context);
    this.timers = timers;
    this.index = index;
    this.listener = listener;
    this.request = request;
    this.teller = context.getSystem().deadLetters();
    ActorRef<Object> self = context.getSelf();
    this.stopFollowingLead = lead.onLeaderChange(() -> self.tell(Signal.MOVED));
    follow();
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Notification.class, this::onStanding)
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
    request.apply(getContext().getSelf()).ifPresent(index::tell);
    timers.startSingleTimer(Signal.FOLLOW, RENEW_AFTER);
    return this;
  }

  private Behavior<Object> followSoon() {
    timers.startSingleTimer(Signal.FOLLOW, RETRY_DELAY);
    return this;
  }

  private Behavior<Object> onStanding(Notification standing) {
    if (!standing.index().equals(teller)) {
      getContext().unwatch(teller);
      teller = standing.index();
      getContext().watch(teller);
    }
    if (known.filter(standing::repeats).isEmpty()) {
      known = Optional.of(standing);
      listener.accept(standing);
    }
    return this;
  }
}
