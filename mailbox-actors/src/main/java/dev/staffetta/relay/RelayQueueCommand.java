package dev.staffetta.relay;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.model.ContentId;
import dev.staffetta.relay.route.TlsRequirement;
import dev.staffetta.sharding.ChunkedReply;
import dev.staffetta.sharding.CommandDecision;
import dev.staffetta.sharding.EntityCommand;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntityRequest;
import dev.staffetta.sharding.StateQuery;
import dev.staffetta.sharding.StoredEntity;
import dev.staffetta.smtp.client.RemoteReply;
import dev.staffetta.store.content.SmallContent;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands and queries of a relay queue. Each can safely be sent again. */
sealed interface RelayQueueCommand extends EntityMessage {
  /**
   * Takes a message over.
   *
   * @param small its content, unless it is stored already
   */
  record Accept(QueueItem item, Optional<SmallContent> small, ActorRef<EntityReply<Done>> replyTo)
      implements RelayQueueCommand, EntityRequest<Done> {
    @Override
    public int weightInBytes() {
      return 2048 + small.map(content -> content.bytes().size()).orElse(0);
    }
  }

  /** Be awake, and look what is due. */
  record Wake() implements RelayQueueCommand {}

  /**
   * Items, ascending by id.
   *
   * @param domain only those for it; empty text: all
   * @param after only those whose id is greater, 32 hexadecimal digits; empty text: from the first
   */
  record ListItems(String domain, String after, int limit, ActorRef<EntityReply<Items>> replyTo)
      implements RelayQueueCommand, EntityRequest<Items> {}

  /** All that is known of a message by its Message-ID, content id or item id. */
  record Trace(String name, ActorRef<EntityReply<Items>> replyTo)
      implements RelayQueueCommand, EntityRequest<Items> {}

  /**
   * How much waits.
   *
   * @param limit how many destinations to name, those with most
   */
  record GetSizes(int limit, ActorRef<EntityReply<Sizes>> replyTo)
      implements RelayQueueCommand, EntityRequest<Sizes> {}

  /**
   * Does something with items that are not being sent right now, some at once: who wants more goes
   * on behind the last.
   *
   * @param operation RETRY, HOLD, RELEASE, CANCEL or BOUNCE
   * @param item 32 hexadecimal digits; empty text: all
   * @param domain of which; empty text: of all domains
   * @param submitter the account that submitted them; empty text: whoever did
   * @param after only those whose id is greater; empty text: from the first
   */
  @JsonTypeName("RelayQueueCommand.Operate")
  record ApplyOperation(
      String operation,
      String item,
      String domain,
      String submitter,
      String after,
      ActorRef<EntityReply<OperationResult>> replyTo)
      implements RelayQueueCommand, EntityRequest<OperationResult> {
    /** Whether it is for one of the items that it is given. */
    boolean isFor(QueueItem given) {
      return submitter.isEmpty()
          || given
              .mail()
              .options()
              .submitter()
              .filter(account -> account.key().equalsIgnoreCase(submitter))
              .isPresent();
    }
  }

  /**
   * What has been done.
   *
   * @param busy items that were left alone, since they are being sent
   * @param held items that were not made due, since they are held
   * @param last id of the last item that was looked at; empty text: there are no more
   */
  @JsonTypeName("RelayQueueCommand.Operated")
  record OperationResult(long changed, long busy, long held, String last)
      implements EntityMessage {}

  /** Some items. */
  record Items(List<QueueItem> items) implements EntityMessage {}

  /**
   * How much waits.
   *
   * @param all for no destination in particular
   * @param destinations how many there are
   * @param sizes of those destinations that have most, the largest first
   */
  record Sizes(DestinationSize all, long destinations, List<DestinationSize> sizes)
      implements EntityMessage {}

  /**
   * How much waits for one destination.
   *
   * @param oldestMillis when the oldest of it was accepted, since 1970; with nothing that waits the
   *     largest there is
   */
  @JsonTypeName("RelayQueueCommand.Size")
  record DestinationSize(
      String destination, long waiting, long recipients, long held, long oldestMillis)
      implements EntityMessage {}

  // To itself, and from its connections, which are on its node.

  record DuplicateChecked(Accept accept, boolean isKnown, boolean isFailed)
      implements RelayQueueCommand, LocalOnly {}

  /**
   * What a queue has to know of its keys to begin.
   *
   * @param firstDue when the first item of each destination is due, in milliseconds
   */
  record InitialScanCompleted(Map<String, Long> firstDue, DuplicateContentFilter contents)
      implements RelayQueueCommand, LocalOnly {}

  /**
   * Some items of a destination that are due.
   *
   * @param nextDueMillis of those that were passed over
   * @param last key that was looked at; empty: there are no more
   */
  record DueItemsLoaded(
      String destination,
      List<QueueItem> items,
      long nextDueMillis,
      Optional<byte[]> last,
      boolean isFailed)
      implements RelayQueueCommand, LocalOnly {}

  record OperationItemsLoaded(ApplyOperation operate, List<QueueItem> items, boolean isFailed)
      implements RelayQueueCommand, LocalOnly {}

  /**
   * Writes something, see {@link QueueWriter}.
   *
   * @param answer for who asked, if anybody did
   * @param then is run when it is durable
   * @param refused is run when there is no room for it
   */
  record Write<R>(
      List<QueueChange> changes,
      R answer,
      ActorRef<EntityReply<R>> replyTo,
      Runnable then,
      Runnable refused)
      implements RelayQueueCommand, LocalOnly, EntityCommand<QueueState, QueueChange, Instant, R> {
    /** More than nearly all take beside their contents. */
    private static final int BYTES_PER_CHANGE = 8192;

    @Override
    public CommandDecision<QueueChange, R> decide(QueueState state, Instant now) {
      return CommandDecision.answer(answer, changes);
    }

    @Override
    public int weightInBytes() {
      return changes.stream()
          .flatMap(change -> change.contents().stream())
          .mapToInt(content -> content.bytes().size())
          .reduce(BYTES_PER_CHANGE, Integer::sum);
    }
  }

  /** What was read for somebody who asked; he is told once it is sure that it is still so. */
  record ReadCompleted<R>(EntityRequest<R> question, R answer)
      implements RelayQueueCommand, LocalOnly, StateQuery<QueueState, Instant, R> {
    @Override
    public ActorRef<EntityReply<R>> replyTo() {
      return question.replyTo();
    }

    @Override
    public R answer(QueueState state, Instant now) {
      return answer;
    }

    @Override
    @SuppressWarnings("unchecked") // The parcel of items is one of the items that are the answer.
    public Optional<ChunkedReply<R>> chunked(R found, QueueState state) {
      return found instanceof Items items
          ? Optional.of((ChunkedReply<R>) new QueueItemsChunkedReply(items.items()))
          : Optional.empty();
    }
  }

  /** It could not be read. */
  record ReadFailed(EntityRequest<?> question) implements RelayQueueCommand, LocalOnly {}

  /** What the store has of this queue, see {@link StoredEntity.StoreCheckResult}. */
  record StoreChecked(OptionalLong sequenceNumber)
      implements RelayQueueCommand, StoredEntity.StoreCheckResult {}

  record ExpiredItemsLoaded(List<QueueChange.ExpiredItem> items)
      implements RelayQueueCommand, LocalOnly {}

  /** A report could not be sent before. */
  record RetryDsn(QueueItem item) implements RelayQueueCommand, LocalOnly {}

  record DsnCompleted(QueueItem item, boolean isDone) implements RelayQueueCommand, LocalOnly {}

  /** A connection is open, or has finished with a message, and takes the next one. */
  record ConnectionReady(String destination, ActorRef<DeliveryConnection.Command> connection)
      implements RelayQueueCommand, LocalOnly {}

  /**
   * What became of a message.
   *
   * @param isLast the connection takes no other
   */
  record AttemptCompleted(
      String destination,
      ActorRef<DeliveryConnection.Command> connection,
      DeliveryAttempt attempt,
      boolean isLast)
      implements RelayQueueCommand, LocalOnly {}

  /**
   * The queue is about to move, or its node to stop: it begins nothing for a while.
   *
   * @param isLast the node stops: it begins nothing any more
   * @param settled to be completed when what it sends has an answer, and that is written
   */
  record Drain(boolean isLast, CompletableFuture<Void> settled)
      implements RelayQueueCommand, LocalOnly {}

  /** A connection that had worked was closed already when it was given an item. */
  record NotAttempted(
      String destination, ActorRef<DeliveryConnection.Command> connection, QueueItem item)
      implements RelayQueueCommand, LocalOnly {}

  /** A connection has had nothing to do for a while, or its place is wanted. */
  record ConnectionIdle(String destination, ActorRef<DeliveryConnection.Command> connection)
      implements RelayQueueCommand, LocalOnly {}

  /** No connection came about. */
  record ConnectFailed(
      String destination,
      ActorRef<DeliveryConnection.Command> connection,
      TlsRequirement demand,
      RemoteReply reply,
      String host)
      implements RelayQueueCommand, LocalOnly {}

  /** There is no room for another connection to these hosts now. */
  record ConnectionLimitReached(String destination, ActorRef<DeliveryConnection.Command> connection)
      implements RelayQueueCommand, LocalOnly {}

  record ConnectionEnded(String destination, ActorRef<DeliveryConnection.Command> connection)
      implements RelayQueueCommand, LocalOnly {}

  /** To itself. */
  enum Signal implements RelayQueueCommand, LocalOnly {
    FLUSH,
    PUMP,
    SWEEP,
    SURVEY,
    SURVEY_AGAIN,
    WRITE,
    STOP
  }

  /** An item's id again; empty: it is none. */
  static Optional<ContentId> id(String hex) {
    return hex.matches("[0-9a-f]{32}")
        ? Optional.of(
            new ContentId(
                Long.parseUnsignedLong(hex.substring(0, 16), 16),
                Long.parseUnsignedLong(hex.substring(16), 16)))
        : Optional.empty();
  }
}
