package dev.staffetta.relay;

import dev.staffetta.mime.MessageSummary;
import dev.staffetta.model.Refusal;
import dev.staffetta.relay.RecipientState.PendingDsn;
import dev.staffetta.relay.RelayQueueCommand.DsnCompleted;
import dev.staffetta.relay.RelayQueueCommand.RetryDsn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the outcomes of queue items and sends the delivery status notifications (DSNs) that are
 * due for them, retrying until they are sent.
 */
final class DsnDispatcher {
  private static final Logger log = LoggerFactory.getLogger(DsnDispatcher.class);
  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  private final QueueContext work;
  private final QueueWriter writing;
  private final QueueDestinations destinations;

  /** Items whose reports were begun, and have not been answered. */
  private int underWay;

  DsnDispatcher(QueueContext work, QueueWriter writing, QueueDestinations destinations) {
    this.work = work;
    this.writing = writing;
    this.destinations = destinations;
  }

  /** Writes what has become of an item; it is free, or its reports are sent, when that is done. */
  void change(QueueItem before, QueueItem after, Runnable then) {
    writing.write(
        before, QueueChange.changed(before, after, work.now()), () -> changed(before, after, then));
  }

  /** The same for an item that is finished, and nobody waits for its place. */
  void finish(QueueItem before, QueueItem after, Runnable then) {
    writing.writeWithNext(
        before, QueueChange.changed(before, after, work.now()), () -> changed(before, after, then));
  }

  private void changed(QueueItem before, QueueItem after, Runnable then) {
    work.meters().changed(before, after, destinations.get(before.mail().routeName()));
    if (after.hasReportsDue()) {
      send(after);
    } else {
      destinations.release(after);
    }
    then.run();
  }

  int inFlight() {
    return underWay;
  }

  void send(QueueItem item) {
    underWay++;
    CompletionStage<Optional<MessageSummary>> summary =
        work.means()
            .delivery()
            .contents()
            .summaries(work.owner(), List.of(item.content()))
            .thenApply(all -> Optional.of(all.get(0)))
            // A report does without the message if that is lost.
            .exceptionallyCompose(
                failure ->
                    MissingContentPolicy.isLost(failure)
                        ? CompletableFuture.completedStage(Optional.empty())
                        : CompletableFuture.failedStage(failure));
    CompletionStage<Void> sent = CompletableFuture.completedStage(null);
    for (PendingDsn told : List.of(PendingDsn.FAILURE, PendingDsn.DELAY, PendingDsn.SUCCESS)) {
      List<RecipientState> those = item.recipients().stream().filter(r -> r.due() == told).toList();
      if (!those.isEmpty()) {
        sent =
            sent.thenCompose(done -> summary)
                .thenCompose(s -> work.means().reports().send(report(item, told, those, s)))
                .thenRun(() -> work.meters().reported(DsnRequest.Kind.valueOf(told.name())));
      }
    }
    work.context().pipeToSelf(sent, (done, failure) -> reported(item, failure));
  }

  /**
   * While a report is tried again, nobody works on its item. So one of a delay is not, which would
   * hold up the mail itself, nor one that its sender's mailbox will never take.
   */
  private static DsnCompleted reported(QueueItem item, Throwable failure) {
    if (failure == null) {
      return new DsnCompleted(item, true);
    }
    boolean isWorthAnother =
        Refusal.of(failure).code() == Refusal.Code.UNAVAILABLE
            && item.recipients().stream()
                .anyMatch(r -> r.due() == PendingDsn.FAILURE || r.due() == PendingDsn.SUCCESS);
    log.warn(
        "{}: cannot send a DSN, it {} be retried: {}",
        item.content(),
        isWorthAnother ? "will" : "will not",
        failure.toString());
    return new DsnCompleted(item, !isWorthAnother);
  }

  private DsnRequest report(
      QueueItem item,
      PendingDsn told,
      List<RecipientState> recipients,
      Optional<MessageSummary> summary) {
    return new DsnRequest(
        DsnRequest.Kind.valueOf(told.name()),
        item.mail(),
        recipients.stream()
            .map(
                r ->
                    new DsnRequest.ReportedRecipient(
                        r.address(), r.reply(), r.host(), r.lastAttempt(), r.isRelayed()))
            .toList(),
        item.content(),
        summary,
        work.means().delivery().contents().read(work.owner(), item.content(), 0, item.size()),
        item.mail().accepted(),
        told == PendingDsn.DELAY ? Optional.of(work.progress().expiry(item)) : Optional.empty());
  }

  void onReported(DsnCompleted reported) {
    underWay--;
    destinations.scheduleDispatch();
    QueueItem item = reported.item();
    if (!reported.isDone()) {
      work.meters().notReported();
      work.timers().startSingleTimer(item.id(), new RetryDsn(item), RETRY_DELAY);
      return;
    }
    QueueItem after = item.withRecipients(r -> r.withPendingDsn(PendingDsn.NOTHING));
    writing.write(
        item, QueueChange.changed(item, after, work.now()), () -> destinations.release(after));
  }
}
