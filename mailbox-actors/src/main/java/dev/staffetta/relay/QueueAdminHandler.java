package dev.staffetta.relay;

import dev.staffetta.model.ContentId;
import dev.staffetta.relay.RelayQueueCommand.ApplyOperation;
import dev.staffetta.relay.RelayQueueCommand.GetSizes;
import dev.staffetta.relay.RelayQueueCommand.Items;
import dev.staffetta.relay.RelayQueueCommand.ListItems;
import dev.staffetta.relay.RelayQueueCommand.OperationItemsLoaded;
import dev.staffetta.relay.RelayQueueCommand.OperationResult;
import dev.staffetta.relay.RelayQueueCommand.ReadCompleted;
import dev.staffetta.relay.RelayQueueCommand.ReadFailed;
import dev.staffetta.relay.RelayQueueCommand.Trace;
import dev.staffetta.sharding.EntityRequest;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles an administrator's queries to a queue and operations on its items. */
final class QueueAdminHandler {
  private static final Logger log = LoggerFactory.getLogger(QueueAdminHandler.class);
  private static final int OPERATION_BATCH_SIZE = 500;
  private static final int MAX_TRACE_RESULTS = 1000;

  private final QueueContext work;
  private final QueueWriter writing;
  private final QueueDestinations destinations;
  private final DsnDispatcher reports;

  QueueAdminHandler(
      QueueContext work,
      QueueWriter writing,
      QueueDestinations destinations,
      DsnDispatcher reports) {
    this.work = work;
    this.writing = writing;
    this.destinations = destinations;
    this.reports = reports;
  }

  void onList(ListItems list) {
    find(
        list,
        mail ->
            new Items(mail.list(list.domain(), RelayQueueCommand.id(list.after()), list.limit())));
  }

  void onTrace(Trace trace) {
    find(trace, mail -> new Items(mail.trace(trace.name(), MAX_TRACE_RESULTS)));
  }

  private <R> void find(EntityRequest<R> question, Function<QueueReader, R> reading) {
    work.context()
        .pipeToSelf(
            work.read(reading),
            (answer, failure) ->
                failure == null ? new ReadCompleted<>(question, answer) : new ReadFailed(question));
  }

  void onSizes(GetSizes sizes) {
    find(sizes, mail -> mail.sizes(sizes.limit()));
  }

  void onOperate(ApplyOperation operate) {
    writing.startReading();
    work.context()
        .pipeToSelf(
            work.read(
                mail ->
                    operate.item().isEmpty()
                        ? mail.list(
                            operate.domain(),
                            RelayQueueCommand.id(operate.after()),
                            OPERATION_BATCH_SIZE)
                        : RelayQueueCommand.id(operate.item()).flatMap(mail::item).stream()
                            .toList()),
            (items, failure) ->
                new OperationItemsLoaded(
                    operate, failure == null ? items : List.of(), failure != null));
  }

  void onOperationItemsLoaded(OperationItemsLoaded toChange) {
    Set<ContentId> changed = writing.endReading();
    ApplyOperation operate = toChange.operate();
    if (toChange.isFailed()) {
      RelayQueue.refuse(operate);
      return;
    }
    List<QueueItem> read = toChange.items();
    List<QueueItem> items = read.stream().filter(operate::isFor).toList();
    Instant now = work.now();
    int held = 0;
    int changes = 0;
    for (QueueItem item : items) {
      if (operate.operation().equals("RETRY") && item.isHeld()) {
        held++;
        continue;
      }
      DestinationState to = destinations.get(item.mail().routeName());
      // What has changed since it was read may be ready again, but not as it was read.
      if (changed.contains(item.id()) || !takeBack(to, item)) {
        continue;
      }
      if (operate.operation().equals("RETRY")) {
        to.forgetFailures();
      }
      QueueItem after = operated(operate.operation(), item, now);
      to.isStale |= to.isLoading;
      reports.change(item, after, () -> {});
      changes++;
    }
    OperationResult operated =
        new OperationResult(
            changes,
            items.size() - changes - held,
            held,
            read.size() < OPERATION_BATCH_SIZE ? "" : read.get(read.size() - 1).id().toString());
    if (changes > 0) {
      log.info("{}: {} of {} messages", work.id(), operate.operation(), changes);
    }
    writing.answer(operate, operated);
  }

  /** Makes an item busy that is not, or waits for a connection only. */
  private static boolean takeBack(DestinationState to, QueueItem item) {
    return to.ready.removeIf(ready -> ready.id().equals(item.id())) || to.busy.add(item.id());
  }

  private QueueItem operated(String operation, QueueItem item, Instant now) {
    return switch (operation) {
      case "HOLD" -> item.withHeld(true);
      case "RELEASE" -> item.withHeld(false);
      case "CANCEL" -> work.progress().cancelled(item, now);
      case "BOUNCE" -> work.progress().bounced(item, now);
      case "RETRY" -> item.withNext(item.failures(), now, item.isWarned(), false);
      default -> throw new IllegalArgumentException("unknown queue operation: " + operation);
    };
  }
}
