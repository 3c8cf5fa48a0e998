package dev.staffetta.relay;

import dev.staffetta.ports.ContentId;
import dev.staffetta.relay.RelayQueueCommand.Found;
import dev.staffetta.relay.RelayQueueCommand.GetSizes;
import dev.staffetta.relay.RelayQueueCommand.Items;
import dev.staffetta.relay.RelayQueueCommand.ListItems;
import dev.staffetta.relay.RelayQueueCommand.NotFound;
import dev.staffetta.relay.RelayQueueCommand.Operate;
import dev.staffetta.relay.RelayQueueCommand.Operated;
import dev.staffetta.relay.RelayQueueCommand.ToChange;
import dev.staffetta.relay.RelayQueueCommand.Trace;
import dev.staffetta.sharding.Question;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles an administrator's queries to a queue and operations on its items. */
final class QueueAdministration {
  private static final Logger log = LoggerFactory.getLogger(QueueAdministration.class);
  private static final int OPERATED_AT_ONCE = 500;
  private static final int TRACED = 1000;

  private final QueueWork work;
  private final QueueWriting writing;
  private final QueueDestinations destinations;
  private final DueReports reports;

  QueueAdministration(
      QueueWork work, QueueWriting writing, QueueDestinations destinations, DueReports reports) {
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
    find(trace, mail -> new Items(mail.trace(trace.name(), TRACED)));
  }

  private <R> void find(Question<R> question, Function<WaitingMail, R> reading) {
    work.context()
        .pipeToSelf(
            work.read(reading),
            (answer, failure) ->
                failure == null ? new Found<>(question, answer) : new NotFound(question));
  }

  void onSizes(GetSizes sizes) {
    find(sizes, mail -> mail.sizes(sizes.limit()));
  }

  void onOperate(Operate operate) {
    writing.startReading();
    work.context()
        .pipeToSelf(
            work.read(
                mail ->
                    operate.item().isEmpty()
                        ? mail.list(
                            operate.domain(),
                            RelayQueueCommand.id(operate.after()),
                            OPERATED_AT_ONCE)
                        : RelayQueueCommand.id(operate.item()).flatMap(mail::item).stream()
                            .toList()),
            (items, failure) ->
                new ToChange(operate, failure == null ? items : List.of(), failure != null));
  }

  void onToChange(ToChange toChange) {
    Set<ContentId> changed = writing.endReading();
    Operate operate = toChange.operate();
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
      Destination to = destinations.get(item.mail().destination());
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
    Operated operated =
        new Operated(
            changes,
            items.size() - changes - held,
            held,
            read.size() < OPERATED_AT_ONCE ? "" : read.get(read.size() - 1).id().toString());
    if (changes > 0) {
      log.info("{}: {} of {} messages", work.id(), operate.operation(), changes);
    }
    writing.answer(operate, operated);
  }

  /** Makes an item busy that is not, or waits for a connection only. */
  private static boolean takeBack(Destination to, QueueItem item) {
    return to.ready.removeIf(ready -> ready.id().equals(item.id())) || to.busy.add(item.id());
  }

  private QueueItem operated(String operation, QueueItem item, Instant now) {
    return switch (operation) {
      case "HOLD" -> item.withHeld(true);
      case "RELEASE" -> item.withHeld(false);
      case "CANCEL" -> work.progress().cancelled(item, now);
      case "BOUNCE" -> work.progress().bounced(item, now);
      case "RETRY" -> item.withNext(item.failures(), now, item.isWarned(), false);
      default -> throw new IllegalArgumentException("no operation of a queue: " + operation);
    };
  }
}
