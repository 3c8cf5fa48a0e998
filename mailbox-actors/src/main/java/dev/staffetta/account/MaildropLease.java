package dev.staffetta.account;

import dev.staffetta.account.AccountCommand.LockMaildrop;
import dev.staffetta.account.AccountCommand.Locked;
import dev.staffetta.account.AccountCommand.UnlockMaildrop;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Accounts.MaildropLock;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntitySharding;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * One POP3 session's lease on its maildrop lock (RFC 1939 8). The account watches the lease, so the
 * lock is released when the lease or its node stops. The lease watches the account, and locks again
 * when the account crashes or moves. It also renews the lock periodically, in case the account has
 * lost track of it. Runs on the session's node.
 */
public final class MaildropLease extends AbstractBehavior<Object> {
  /** Before the lock is taken once more, although nothing seems to have happened. */
  private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(30);

  private final ContentId lease = ContentId.random();
  private final RecipientRef<AccountCommand> account;
  private final CompletableFuture<MaildropLock> locked;
  private final EntitySharding.Timeouts timeout;
  private final TimerScheduler<Object> timers;
  private final long giveUpAt;
  private ActorRef<AccountCommand> incarnation;

  private enum Signal {
    LOCK,
    RELEASE
  }

  /**
   * Creates the actor that takes the maildrop lock and holds it.
   *
   * @param locked completes when the lock is held, or fails
   */
  public static Behavior<Object> create(
      RecipientRef<AccountCommand> account,
      CompletableFuture<MaildropLock> locked,
      EntitySharding.Timeouts timeout) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new MaildropLease(context, timers, account, locked, timeout)));
  }

  private MaildropLease(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      RecipientRef<AccountCommand> account,
      CompletableFuture<MaildropLock> locked,
      EntitySharding.Timeouts timeout) {
    super(context);
    this.timers = timers;
    this.account = account;
    this.locked = locked;
    this.timeout = timeout;
    this.giveUpAt = System.nanoTime() + timeout.deadline().toNanos();
    this.incarnation = context.getSystem().deadLetters();
    lock();
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(EntityReply.Done.class, done -> onLocked((Locked) done.value()))
        .onMessage(EntityReply.Refused.class, this::onRefused)
        .onMessageEquals(Signal.LOCK, this::lock)
        .onMessageEquals(Signal.RELEASE, this::onRelease)
        .onSignal(Terminated.class, terminated -> lockSoon())
        .build();
  }

  private Behavior<Object> lock() {
    if (!locked.isDone() && System.nanoTime() - giveUpAt > 0) {
      locked.completeExceptionally(
          new Refusal(Refusal.Code.UNAVAILABLE, "the account does not answer, try again later"));
      return Behaviors.stopped();
    }
    account.tell(new LockMaildrop(lease, self()));
    timers.startSingleTimer(Signal.LOCK, timeout.attempt());
    return this;
  }

  private Behavior<Object> lockSoon() {
    timers.startSingleTimer(Signal.LOCK, timeout.pause());
    return this;
  }

  private Behavior<Object> onLocked(Locked lock) {
    timers.startSingleTimer(Signal.LOCK, RENEWAL_INTERVAL);
    if (!lock.account().equals(incarnation)) {
      getContext().unwatch(incarnation);
      incarnation = lock.account();
      getContext().watch(incarnation);
    }
    ActorRef<Object> holder = getContext().getSelf();
    locked.complete(() -> holder.tell(Signal.RELEASE));
    return this;
  }

  private Behavior<Object> onRefused(EntityReply.Refused<?> refused) {
    if (refused.isTemporary() && (locked.isDone() || System.nanoTime() - giveUpAt < 0)) {
      return lockSoon();
    }
    locked.completeExceptionally(new Refusal(refused.code(), refused.text()));
    return Behaviors.stopped();
  }

  private Behavior<Object> onRelease() {
    account.tell(new UnlockMaildrop(lease, getContext().getSystem().ignoreRef()));
    return Behaviors.stopped();
  }

  private ActorRef<EntityReply<Locked>> self() {
    return getContext().getSelf().narrow();
  }
}
