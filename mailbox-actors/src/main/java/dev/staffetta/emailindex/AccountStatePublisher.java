package dev.staffetta.emailindex;

import dev.staffetta.emailindex.EmailIndexCommand.Signal;
import dev.staffetta.emailindex.EmailIndexCommand.StateNotification;
import dev.staffetta.emailindex.EmailIndexCommand.StatesRead;
import dev.staffetta.emailindex.EmailIndexCommand.Unsubscribe;
import dev.staffetta.jmap.mail.index.AccountEmailIndex;
import dev.staffetta.ports.EmailIndex;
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
final class AccountStatePublisher {
  private static final Duration DEBOUNCE_DELAY = Duration.ofMillis(150);

  private final ActorContext<EmailIndexCommand> context;
  private final TimerScheduler<EmailIndexCommand> timers;
  private final AccountEmailIndex index;
  private final Set<ActorRef<StateNotification>> all = new LinkedHashSet<>();
  private Optional<EmailIndex.AccountStates> told = Optional.empty();
  private boolean isLooking;

  /** Whether something was written since the look that is under way began. */
  private boolean isStale;

  AccountStatePublisher(
      ActorContext<EmailIndexCommand> context,
      TimerScheduler<EmailIndexCommand> timers,
      AccountEmailIndex index) {
    this.context = context;
    this.timers = timers;
    this.index = index;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Who follows already is told again: he may have missed something. */
  void add(ActorRef<StateNotification> follower) {
    if (all.add(follower)) {
      context.watchWith(follower, new Unsubscribe(follower));
    }
    told = Optional.empty();
    readStates();
  }

  void remove(ActorRef<StateNotification> follower) {
    all.remove(follower);
  }

  void onWrite() {
    if (isLooking) {
      isStale = true;
    } else if (!all.isEmpty() && !timers.isTimerActive(Signal.LOOK)) {
      timers.startSingleTimer(Signal.LOOK, DEBOUNCE_DELAY);
    }
  }

  void readStates() {
    if (isLooking) {
      isStale = true;
    } else if (!all.isEmpty()) {
      isLooking = true;
      context.pipeToSelf(
          index.states(), (states, failure) -> new StatesRead(Optional.ofNullable(states)));
    }
  }

  /** Tells what is new; a look that failed is done again. */
  void onStatesRead(Optional<EmailIndex.AccountStates> states) {
    isLooking = false;
    if (states.isPresent() && !states.equals(told)) {
      told = states;
      all.forEach(
          follower -> follower.tell(new StateNotification(states.get(), context.getSelf())));
    }
    if (isStale || states.isEmpty()) {
      isStale = false;
      onWrite();
    }
  }
}
