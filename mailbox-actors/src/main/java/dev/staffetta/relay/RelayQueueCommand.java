package dev.staffetta.relay;

import dev.staffetta.ports.ContentId;
import dev.staffetta.relay.route.TlsDemand;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.DecidedCommand;
import dev.staffetta.sharding.Decision;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Parcel;
import dev.staffetta.sharding.Question;
import dev.staffetta.sharding.StateQuestion;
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
  record Accept(QueueItem item, Optional<SmallContent> small, ActorRef<Answer<Done>> replyTo)
      implements RelayQueueCommand, Question<Done> {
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
  record ListItems(String domain, String after, int limit, ActorRef<Answer<Items>> replyTo)
      implements RelayQueueCommand, Question<Items> {}

  /** All that is known of a message by its Message-ID, content id or item id. */
  record Trace(String name, ActorRef<Answer<Items>> replyTo)
      implements RelayQueueCommand, Question<Items> {}

  /**
   * How much waits.
   *
   * @param limit how many destinations to name, those with most
   */
  record GetSizes(int limit, ActorRef<Answer<Sizes>> replyTo)
      implements RelayQueueCommand, Question<Sizes> {}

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
  record Operate(
      String operation,
      String item,
      String domain,
      String submitter,
      String after,
      ActorRef<Answer<Operated>> replyTo)
      implements RelayQueueCommand, Question<Operated> {
    /** Whether it is for one of the items that it is given. */
    boolean isFor(QueueItem given) {
      return submitter.isEmpty()
          || given
              .mail()
              .options()
              .submitter()
              .filter(account -> account.address().equalsIgnoreCase(submitter))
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
  record Operated(long changed, long busy, long held, String last) implements EntityMessage {}

  /** Some items. */
  record Items(List<QueueItem> items) implements EntityMessage {}

  /**
   * How much waits.
   *
   * @param all for no destination in particular
   * @param destinations how many there are
   * @param sizes of those destinations that have most, the largest first
   */
  record Sizes(Size all, long destinations, List<Size> sizes) implements EntityMessage {}

  /**
   * How much waits for one destination.
   *
   * @param oldestMillis when the oldest of it was accepted, since 1970; with nothing that waits the
   *     largest there is
   */
  record Size(String destination, long waiting, long recipients, long held, long oldestMillis)
      implements EntityMessage {}

  // To itself, and from its connections, which are on its node.

  record Checked(Accept accept, boolean isKnown, boolean isFailed)
      implements RelayQueueCommand, ToItself {}

  /**
   * What a queue has to know of its keys to begin.
   *
   * @param firstDue when the first item of each destination is due, in milliseconds
   */
  record Surveyed(Map<String, Long> firstDue, NewContents contents)
      implements RelayQueueCommand, ToItself {}

  /**
   * Some items of a destination that are due.
   *
   * @param nextDueMillis of those that were passed over
   * @param last key that was looked at; empty: there are no more
   */
  record Loaded(
      String destination,
      List<QueueItem> items,
      long nextDueMillis,
      Optional<byte[]> last,
      boolean isFailed)
      implements RelayQueueCommand, ToItself {}

  record ToChange(Operate operate, List<QueueItem> items, boolean isFailed)
      implements RelayQueueCommand, ToItself {}

  /**
   * Writes something, see {@link QueueWriting}.
   *
   * @param answer for who asked, if anybody did
   * @param then is run when it is durable
   * @param refused is run when there is no room for it
   */
  record Write<R>(
      List<QueueChange> changes,
      R answer,
      ActorRef<Answer<R>> replyTo,
      Runnable then,
      Runnable refused)
      implements RelayQueueCommand, ToItself, DecidedCommand<QueueState, QueueChange, Instant, R> {
    /** More than nearly all take beside their contents. */
    private static final int BYTES_A_CHANGE = 8192;

    @Override
    public Decision<QueueChange, R> decide(QueueState state, Instant now) {
      return Decision.answer(answer, changes);
    }

    @Override
    public int weightInBytes() {
      return changes.stream()
          .flatMap(change -> change.contents().stream())
          .mapToInt(content -> content.bytes().size())
          .reduce(BYTES_A_CHANGE, Integer::sum);
    }
  }

  /** What was read for somebody who asked; he is told once it is sure that it is still so. */
  record Found<R>(Question<R> question, R answer)
      implements RelayQueueCommand, ToItself, StateQuestion<QueueState, Instant, R> {
    @Override
    public ActorRef<Answer<R>> replyTo() {
      return question.replyTo();
    }

    @Override
    public R answer(QueueState state, Instant now) {
      return answer;
    }

    @Override
    @SuppressWarnings("unchecked") // The parcel of items is one of the items that are the answer.
    public Optional<Parcel<R>> divided(R found, QueueState state) {
      return found instanceof Items items
          ? Optional.of((Parcel<R>) new ItemsParcel(items.items()))
          : Optional.empty();
    }
  }

  /** It could not be read. */
  record NotFound(Question<?> question) implements RelayQueueCommand, ToItself {}

  /** What the store has of this queue, see {@link StoredEntity.StoreWord}. */
  record StoreSaid(OptionalLong sequenceNumber)
      implements RelayQueueCommand, StoredEntity.StoreWord {}

  record Old(List<QueueChange.Forgotten> items) implements RelayQueueCommand, ToItself {}

  /** A report could not be sent before. */
  record ReportAgain(QueueItem item) implements RelayQueueCommand, ToItself {}

  record Reported(QueueItem item, boolean isDone) implements RelayQueueCommand, ToItself {}

  /** A connection is open, or has finished with a message, and takes the next one. */
  record Ready(String destination, ActorRef<Delivery.Command> connection)
      implements RelayQueueCommand, ToItself {}

  /**
   * What became of a message.
   *
   * @param isLast the connection takes no other
   */
  record Sent(
      String destination,
      ActorRef<Delivery.Command> connection,
      AttemptedSend attempt,
      boolean isLast)
      implements RelayQueueCommand, ToItself {}

  /**
   * The queue is about to move, or its node to stop: it begins nothing for a while.
   *
   * @param isLast the node stops: it begins nothing any more
   * @param settled to be completed when what it sends has an answer, and that is written
   */
  record Settle(boolean isLast, CompletableFuture<Void> settled)
      implements RelayQueueCommand, ToItself {}

  /** A connection that had worked was closed already when it was given an item. */
  record Untouched(String destination, ActorRef<Delivery.Command> connection, QueueItem item)
      implements RelayQueueCommand, ToItself {}

  /** A connection has had nothing to do for a while, or its place is wanted. */
  record Idle(String destination, ActorRef<Delivery.Command> connection)
      implements RelayQueueCommand, ToItself {}

  /** No connection came about. */
  record NoWay(
      String destination,
      ActorRef<Delivery.Command> connection,
      TlsDemand demand,
      RemoteReply reply,
      String host)
      implements RelayQueueCommand, ToItself {}

  /** There is no room for another connection to these hosts now. */
  record Crowded(String destination, ActorRef<Delivery.Command> connection)
      implements RelayQueueCommand, ToItself {}

  record Ended(String destination, ActorRef<Delivery.Command> connection)
      implements RelayQueueCommand, ToItself {}

  /** To itself. */
  enum Signal implements RelayQueueCommand, ToItself {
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
