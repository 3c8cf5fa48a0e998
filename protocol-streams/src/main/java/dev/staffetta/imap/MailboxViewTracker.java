package dev.staffetta.imap;

import dev.staffetta.imap.session.SelectedMailboxEvent;
import dev.staffetta.model.MailboxEvent;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxView;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.OpenMailbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Applies a mailbox's events to a session's view of it, so that a session that is not reading has
 * only one view pending, however many changes occurred.
 *
 * <p>Events arrive from any thread, one at a time; all other calls come from the session's thread.
 * All mutable state is guarded by this object's lock, and nothing blocks while holding it.
 */
final class MailboxViewTracker {
  /** How often in a row it asks for a view that is as new as an event it heard of. */
  private static final int MAX_VIEW_REQUESTS = 5;

  /** After this part of the time that is given to it, a wait hurries the subscription on. */
  private static final int HURRY_TIMEOUT_DIVISOR = 20;

  /** Events that may be kept until the mailbox is open; after more it is asked how it stands. */
  private static final int MAX_EARLY_EVENTS = 100;

  private record ModseqWaiter(long modseq, CompletableFuture<Void> reached) {}

  private final long subscription;
  private final MailboxId id;
  private final Mailboxes mailboxes;
  private final Consumer<SelectedMailboxEvent> inputs;
  private final List<ModseqWaiter> waiting = new ArrayList<>();

  /** Events that came before the mailbox was open: the first ones, and the last. */
  private final List<MailboxEvent> early = new ArrayList<>();

  private Optional<MailboxView> view = Optional.empty();

  /** What came since the opening and is \Recent to another session. */
  private RecentMessages recent = RecentMessages.from(1);

  /** Has the subscription look whether an event was lost. */
  private volatile Runnable refresh = () -> {};

  /** The highest modseq that an event named. */
  private long heardOf;

  private boolean isLost;
  private boolean isGone;

  /**
   * @param subscription how the session calls it
   * @param inputs where the session hears of it
   */
  MailboxViewTracker(
      long subscription, MailboxId id, Mailboxes mailboxes, Consumer<SelectedMailboxEvent> inputs) {
    this.subscription = subscription;
    this.id = id;
    this.mailboxes = mailboxes;
    this.inputs = inputs;
  }

  /** The mailbox is open; what its events told before counts now. */
  void onOpened(OpenMailbox open) {
    refresh = open::refresh;
    onOpened(open.view());
  }

  synchronized void onOpened(MailboxView first) {
    view = Optional.of(first);
    early.forEach(this::onEvent);
    early.clear();
  }

  /** Something happened in the mailbox. */
  synchronized void onEvent(MailboxEvent event) {
    if (isGone) {
      return;
    }
    if (event instanceof MailboxEvent.RecentElsewhere elsewhere) {
      recent = recent.without(elsewhere.first(), elsewhere.last());
    } else if (view.isEmpty()) {
      // The gap shows when the last one is looked at.
      if (early.size() == MAX_EARLY_EVENTS) {
        early.remove(MAX_EARLY_EVENTS - 1);
      }
      early.add(event);
    } else if (event instanceof MailboxEvent.Changed changed) {
      changed(changed.modseq(), standing -> standing.after(changed));
    } else if (event instanceof MailboxEvent.Missed missed) {
      changed(missed.modseq(), standing -> standing.after(missed));
    } else if (event instanceof MailboxEvent.Resynchronised resynchronised) {
      stands(resynchronised.view());
    } else {
      gone();
    }
  }

  /**
   * The view when it got to a modseq. When that takes a while, the subscription looks whether an
   * event was lost. When the time is up, the mailbox itself is asked how it stands, and the answer
   * is the view as far as it is known.
   */
  synchronized CompletionStage<SelectedMailboxEvent.ViewUpdated> awaitViewAt(
      long modseq, Duration atMost) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    if (isGone || view.orElseThrow().highestModseq() >= modseq) {
      reached.complete(null);
    } else {
      waiting.add(new ModseqWaiter(modseq, reached));
      reached.orTimeout(atMost.toMillis(), TimeUnit.MILLISECONDS);
      CompletableFuture.delayedExecutor(
              atMost.dividedBy(HURRY_TIMEOUT_DIVISOR).toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> hurry(reached));
    }
    return reached.handle((nothing, timeout) -> current(timeout != null));
  }

  private void hurry(CompletableFuture<Void> reached) {
    if (!reached.isDone()) {
      refresh.run();
    }
  }

  private synchronized SelectedMailboxEvent.ViewUpdated current(boolean isLate) {
    waiting.removeIf(w -> w.reached().isDone());
    if (isLate) {
      ask(1);
    }
    return standing(view.orElseThrow());
  }

  private SelectedMailboxEvent.ViewUpdated standing(MailboxView now) {
    return new SelectedMailboxEvent.ViewUpdated(subscription, now, recent.elsewhere());
  }

  private void changed(long modseq, Function<MailboxView, Optional<MailboxView>> change) {
    heardOf = Math.max(heardOf, modseq);
    Optional<MailboxView> after = isLost ? Optional.empty() : change.apply(view.orElseThrow());
    if (after.isPresent()) {
      stands(after.get());
    } else {
      ask(MAX_VIEW_REQUESTS);
    }
  }

  /** An event was missed: asks how the mailbox stands, unless that is under way. */
  private void ask(int questions) {
    if (isLost || questions == 0) {
      return;
    }
    isLost = true;
    mailboxes
        .view(id)
        .whenComplete((answer, failure) -> answered(Optional.ofNullable(answer), questions));
  }

  /** When nobody could say, the next event asks again. */
  private synchronized void answered(Optional<MailboxView> answer, int questions) {
    isLost = false;
    if (answer.isPresent() && !isGone) {
      stands(answer.get());
      if (answer.get().highestModseq() < heardOf) {
        ask(questions - 1);
      }
    }
  }

  private void stands(MailboxView now) {
    MailboxView before = view.orElseThrow();
    if (now.uidValidity() != before.uidValidity()) {
      // Not the mailbox that the client selected: its UIDs mean nothing any more.
      gone();
    } else if (now.highestModseq() > before.highestModseq()) {
      view = Optional.of(now);
      inputs.accept(standing(now));
      waiting.stream()
          .filter(w -> w.modseq() <= now.highestModseq())
          .toList()
          .forEach(w -> w.reached().complete(null));
    }
  }

  private void gone() {
    isGone = true;
    inputs.accept(new SelectedMailboxEvent.MailboxGone(subscription));
    List.copyOf(waiting).forEach(w -> w.reached().complete(null));
  }
}
