package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxCommand.Signal;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.SegmentSource;
import dev.staffetta.model.UidSet;
import dev.staffetta.sharding.EntityReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads rows for a mailbox's actor, and makes its commands wait for them in their order. Owned by
 * that actor and used only on its thread.
 */
final class MessageLoadGate {
  private static final Logger log = LoggerFactory.getLogger(MessageLoadGate.class);

  private final ActorContext<MailboxCommand> context;
  private final RowKeeper keeper;

  /** The load for the first waiting command. It holds the rows, whatever the cache evicts. */
  private Optional<CompletableFuture<MessageTable>> commandLoad = Optional.empty();

  /**
   * Queries that wait for all rows. Commands wait too, so that no event overtakes the reply to a
   * subscription.
   */
  private final List<MailboxCommand.Read<?>> waitingQueries = new ArrayList<>();

  MessageLoadGate(ActorContext<MailboxCommand> context, RowKeeper keeper) {
    this.context = context;
    this.keeper = keeper;
  }

  /**
   * The state with the rows that a command needs. If it is empty, ask again after {@link
   * Signal#FLUSH}.
   */
  Optional<MailboxState> prepare(MailboxState state, MailboxCommand command) {
    if (!waitingQueries.isEmpty()) {
      return Optional.empty();
    }
    if (commandLoad.isEmpty() || commandLoad.get().isCompletedExceptionally()) {
      commandLoad =
          Optional.of(new CommandRows(state, source()).load(command).toCompletableFuture());
      if (!hasSucceeded(commandLoad.get())) {
        context.pipeToSelf(
            commandLoad.get(),
            (table, failure) -> failure == null ? Signal.FLUSH : Signal.UNANSWERED);
      }
    }
    if (!hasSucceeded(commandLoad.get())) {
      return Optional.empty();
    }
    MessageTable loaded = commandLoad.get().join();
    commandLoad = Optional.empty();
    return Optional.of(state.withMessages(loaded));
  }

  /** Holds a query until the actor gets {@link MailboxCommand.AllRowsLoaded}. */
  void loadAll(MailboxState state, MailboxCommand.Read<?> query) {
    waitingQueries.add(query);
    if (waitingQueries.size() == 1) {
      context.pipeToSelf(
          loadable(state).load(UidSet.ALL),
          (table, failure) -> new MailboxCommand.AllRowsLoaded(Optional.ofNullable(table)));
    }
  }

  List<MailboxCommand.Read<?>> releaseQueries() {
    List<MailboxCommand.Read<?>> released = List.copyOf(waitingQueries);
    waitingQueries.clear();
    return released;
  }

  void refuseQueries() {
    releaseQueries().forEach(query -> query.replyTo().tell(EntityReply.unavailable()));
  }

  boolean isIdle() {
    return waitingQueries.isEmpty();
  }

  /** The latest state's table, whose rows any thread can load until the next snapshot. */
  MessageTable loadable(MailboxState state) {
    return loadable(state.messages());
  }

  /** The same for some of its segments. */
  MessageTable loadable(MessageTable part) {
    return keeper.rows().isEmpty() ? part : part.unloaded(source());
  }

  /** A failure that no newer snapshot explains is reported as {@link Signal#NOT_LOADED}. */
  private SegmentSource source() {
    MailboxRows rows = keeper.rows().orElseThrow();
    ActorRef<MailboxCommand> self = context.getSelf();
    return summary ->
        rows.load(summary)
            .whenComplete(
                (segment, failure) -> {
                  if (failure != null
                      && keeper
                          .rows()
                          .filter(now -> now.stored().equals(rows.stored()))
                          .isPresent()) {
                    log.warn(
                        "Cannot load the messages {} of mailbox {}: {}",
                        summary.uids(),
                        rows.id(),
                        failure.toString());
                    self.tell(Signal.NOT_LOADED);
                  }
                });
  }

  private static boolean hasSucceeded(CompletableFuture<?> load) {
    return load.isDone() && !load.isCompletedExceptionally();
  }
}
