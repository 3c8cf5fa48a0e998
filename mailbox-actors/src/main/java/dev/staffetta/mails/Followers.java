package dev.staffetta.mails;

import dev.staffetta.jmap.mail.index.MailIndex;
import dev.staffetta.mails.MailsCommand.Found;
import dev.staffetta.mails.MailsCommand.Signal;
import dev.staffetta.mails.MailsCommand.Standing;
import dev.staffetta.mails.MailsCommand.Unfollow;
import dev.staffetta.ports.Mails;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Publishes an account's state to its subscribers. The state is read once, shortly after a write: a
 * few times per second for a busy account, and never for one without subscribers. Owned by the
 * index's actor and used only on its thread.
 */
final class Followers {
  private static final Duration PAUSE = Duration.ofMillis(150);

  private final ActorContext<MailsCommand> context;
  private final TimerScheduler<MailsCommand> timers;
  private final MailIndex index;
  private final Set<ActorRef<Standing>> all = new LinkedHashSet<>();
  private Optional<Mails.States> told = Optional.empty();
  private boolean isLooking;

  /** Whether something was written since the look that is under way began. */
  private boolean isStale;

  Followers(
      ActorContext<MailsCommand> context, TimerScheduler<MailsCommand> timers, MailIndex index) {
    this.context = context;
    this.timers = timers;
    this.index = index;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Who follows already is told again: he may have missed something. */
  void add(ActorRef<Standing> follower) {
    if (all.add(follower)) {
      context.watchWith(follower, new Unfollow(follower));
    }
    told = Optional.empty();
    look();
  }

  void remove(ActorRef<Standing> follower) {
    all.remove(follower);
  }

  void written() {
    if (isLooking) {
      isStale = true;
    } else if (!all.isEmpty() && !timers.isTimerActive(Signal.LOOK)) {
      timers.startSingleTimer(Signal.LOOK, PAUSE);
    }
  }

  void look() {
    if (isLooking) {
      isStale = true;
    } else if (!all.isEmpty()) {
      isLooking = true;
      context.pipeToSelf(
          index.states(), (states, failure) -> new Found(Optional.ofNullable(states)));
    }
  }

  /** Tells what is new; a look that failed is done again. */
  void found(Optional<Mails.States> states) {
    isLooking = false;
    if (states.isPresent() && !states.equals(told)) {
      told = states;
      all.forEach(follower -> follower.tell(new Standing(states.get(), context.getSelf())));
    }
    if (isStale || states.isEmpty()) {
      isStale = false;
      written();
    }
  }
}
