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

  private final QueueContext queueContext;
  private final QueueWriter writer;
  private final QueueDestinations destinations;

  /** The number of items whose DSNs are being sent. */
  private int inFlightCount;

  DsnDispatcher(QueueContext queueContext, QueueWriter writer, QueueDestinations destinations) {
    this.queueContext = queueContext;
    this.writer = writer;
    this.destinations = destinations;
  }

  /** Persists an item's new state, then sends its pending DSNs or releases it. */
  void change(QueueItem before, QueueItem after, Runnable onPersisted) {
    change(before, after, Optional.empty(), onPersisted);
  }

  void change(DeliveryAttempt attempt, QueueItem after, Runnable onPersisted) {
    change(attempt.item(), after, Optional.of(attempt), onPersisted);
  }

  private void change(
      QueueItem before, QueueItem after, Optional<DeliveryAttempt> attempt, Runnable onPersisted) {
    writer.write(
        before,
        QueueChange.changed(before, after, queueContext.now()),
        () -> onChangePersisted(before, after, attempt, onPersisted));
  }

  /**
   * Like {@link #change}, for a finished item that nothing waits for, so that it can be persisted
   * with the next write.
   */
  void finish(DeliveryAttempt attempt, QueueItem after, Runnable onPersisted) {
    QueueItem before = attempt.item();
    writer.writeWithNext(
        before,
        QueueChange.changed(before, after, queueContext.now()),
        () -> onChangePersisted(before, after, Optional.of(attempt), onPersisted));
  }

  private void onChangePersisted(
      QueueItem before, QueueItem after, Optional<DeliveryAttempt> attempt, Runnable onPersisted) {
    queueContext
        .meters()
        .changed(before, after, attempt, destinations.get(before.mail().routeName()));
    if (after.hasReportsDue()) {
      send(after);
    } else {
      destinations.release(after);
    }
    onPersisted.run();
  }

  int inFlight() {
    return inFlightCount;
  }

  void send(QueueItem item) {
    inFlightCount++;
    CompletionStage<Optional<MessageSummary>> summary =
        queueContext
            .means()
            .delivery()
            .contents()
            .summaries(queueContext.owner(), List.of(item.content()))
            .thenApply(all -> Optional.of(all.get(0)))
            // If the message is lost, send the DSN without it.
            .exceptionallyCompose(
                failure ->
                    MissingContentPolicy.isLost(failure)
                        ? CompletableFuture.completedStage(Optional.empty())
                        : CompletableFuture.failedStage(failure));
    CompletionStage<Void> sent = CompletableFuture.completedStage(null);
    for (PendingDsn kind : List.of(PendingDsn.FAILURE, PendingDsn.DELAY, PendingDsn.SUCCESS)) {
      List<RecipientState> recipients =
          item.recipients().stream().filter(r -> r.due() == kind).toList();
      if (!recipients.isEmpty()) {
        sent =
            sent.thenCompose(done -> summary)
                .thenCompose(
                    s -> queueContext.means().reports().send(report(item, kind, recipients, s)))
                .thenRun(
                    () -> queueContext.meters().reported(DsnRequest.Kind.valueOf(kind.name())));
      }
    }
    // A bounce's webhook event is due with its DSN, so a crash loses neither.
    CompletionStage<Boolean> isRecorded =
        queueContext
            .meters()
            .events()
            .recordBounces(item)
            .handle(
                (done, failure) ->
                    failure == null || Refusal.of(failure).code() != Refusal.Code.UNAVAILABLE);
    queueContext
        .context()
        .pipeToSelf(
            sent.handle((done, failure) -> isDone(item, failure))
                .thenCombine(isRecorded, Boolean::logicalAnd),
            (isDone, failure) -> new DsnCompleted(item, failure == null && isDone));
  }

  /**
   * False if a failed DSN is retried, which blocks its item. A delay DSN is not, since that would
   * hold up the mail itself; nor is one that the sender's mailbox refuses permanently.
   */
  private static boolean isDone(QueueItem item, Throwable failure) {
    if (failure == null) {
      return true;
    }
    boolean shouldRetry =
        Refusal.of(failure).code() == Refusal.Code.UNAVAILABLE
            && item.recipients().stream()
                .anyMatch(r -> r.due() == PendingDsn.FAILURE || r.due() == PendingDsn.SUCCESS);
    log.warn(
        "{}: cannot send a DSN, it {} be retried: {}",
        item.content(),
        shouldRetry ? "will" : "will not",
        failure.toString());
    return !shouldRetry;
  }

  private DsnRequest report(
      QueueItem item,
      PendingDsn kind,
      List<RecipientState> recipients,
      Optional<MessageSummary> summary) {
    return new DsnRequest(
        DsnRequest.Kind.valueOf(kind.name()),
        item.mail(),
        recipients.stream().map(RecipientState::reported).toList(),
        item.content(),
        summary,
        queueContext
            .means()
            .delivery()
            .contents()
            .read(queueContext.owner(), item.content(), 0, item.size()),
        item.mail().accepted(),
        kind == PendingDsn.DELAY
            ? Optional.of(queueContext.progress().expiry(item))
            : Optional.empty());
  }

  void onReported(DsnCompleted reported) {
    inFlightCount--;
    destinations.scheduleDispatch();
    QueueItem item = reported.item();
    if (!reported.isDone()) {
      queueContext.meters().notReported();
      queueContext.timers().startSingleTimer(item.id(), new RetryDsn(item), RETRY_DELAY);
      return;
    }
    QueueItem after = queueContext.progress().reported(item);
    if (after.isHeld() && !item.isHeld()) {
      log.warn(
          "The archive copy {} is on hold; send it again with 'staffetta queue release {}'",
          item.messageId(),
          item.id());
    }
    writer.write(
        item,
        QueueChange.changed(item, after, queueContext.now()),
        () -> destinations.release(after));
  }
}
