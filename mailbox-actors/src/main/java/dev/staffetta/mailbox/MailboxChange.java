package dev.staffetta.mailbox;

import dev.staffetta.journal.ContentReferences;
import dev.staffetta.journal.EntityPartition;
import dev.staffetta.journal.KeyChanges;
import dev.staffetta.mailbox.MailboxState.Move;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.FlagSet;
import dev.staffetta.ports.MailboxEvent;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.Passage;
import dev.staffetta.ports.UidSet;
import dev.staffetta.sharding.StateChange;
import dev.staffetta.store.content.Reference;
import dev.staffetta.store.content.SmallContent;
import dev.staffetta.store.keys.Keys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A persisted event of a mailbox. The format is defined in {@code mailbox.proto} and must stay
 * readable forever.
 *
 * <p>An event that adds or removes references to contents passes them to the journal, which writes
 * them in the event's own batch. The contents and removed references are available only when the
 * event is created, not when it is replayed. In the same way, events maintain the total size of the
 * account's mailboxes, which is checked against its quota, and a month's log of removed messages
 * ({@link StoredPassages}).
 */
public sealed interface MailboxChange
    extends StateChange<MailboxState>, ContentReferences, KeyChanges {
  /** What adds no content is written when the disk is nearly full too. */
  @Override
  default boolean makesRoom() {
    return ContentReferences.super.makesRoom();
  }

  /** What sessions are told of it. */
  default Optional<MailboxEvent.Changed> told(MailboxState before, MailboxState after) {
    return Optional.empty();
  }

  /** By how many octets its messages are more than before. */
  default long grownBy() {
    return 0;
  }

  /** What went out of its reader's sight, or came back; known to whoever decided the change. */
  default List<Passage> passages() {
    return List.of();
  }

  @Override
  default List<KeyChange> keys(String persistenceId) {
    List<KeyChange> keys = new ArrayList<>(passages().size() + 1);
    if (grownBy() != 0) {
      keys.add(KeyChange.add(Keys.used(EntityPartition.nameOf(persistenceId)), grownBy()));
    }
    for (Passage passage : passages()) {
      keys.add(StoredPassages.put(persistenceId, passage, Instant.now()));
    }
    return keys;
  }

  /** That a message refers to its content. */
  static Reference reference(Message message) {
    return new Reference(message.content(), message.uid());
  }

  /** The mailbox is there, and empty. */
  record Created(long uidValidity) implements MailboxChange {
    @Override
    public MailboxState applyTo(MailboxState state) {
      return state.created(uidValidity);
    }
  }

  /**
   * The store was rolled back, and the mailbox goes on under the UIDVALIDITY that its account gave
   * it since.
   *
   * @param epoch when, in seconds since 1970
   */
  record Renewed(long epoch, long uidValidity, long uidNext) implements MailboxChange {
    @Override
    public MailboxState applyTo(MailboxState state) {
      return state.renewed(epoch, uidValidity, uidNext);
    }
  }

  /**
   * Keywords met for the first time.
   *
   * @param dropped known until now, and no message's any more
   */
  record KeywordsAdded(List<String> keywords, List<String> dropped) implements MailboxChange {
    public KeywordsAdded {
      keywords = List.copyOf(keywords);
      dropped = List.copyOf(dropped);
    }

    @Override
    public MailboxState applyTo(MailboxState state) {
      return state.withKeywords(keywords, dropped);
    }
  }

  /** A message came by APPEND or delivery. */
  record Appended(Message message, List<SmallContent> contents) implements MailboxChange {
    public Appended {
      contents = List.copyOf(contents);
    }

    @Override
    public MailboxState applyTo(MailboxState state) {
      return state
          .appended(List.of(message), message.modseq())
          .remembering(state.placed().plus(message.content(), message.uid()), state.transfers());
    }

    @Override
    public Optional<MailboxEvent.Changed> told(MailboxState before, MailboxState after) {
      return Told.of(before, after, List.of(message), List.of(), UidSet.EMPTY);
    }

    @Override
    public List<Reference> starts() {
      return List.of(reference(message));
    }

    @Override
    public long grownBy() {
      return message.size();
    }
  }

  /**
   * Messages came by COPY or MOVE.
   *
   * @param isMove whether they leave where they came from; known to whoever decided it, only
   * @param source their UIDs where they came from
   * @param sourceModseq at which the source stood
   */
  record Copied(
      ContentId operation,
      boolean isMove,
      UidSet source,
      long sourceModseq,
      long modseq,
      List<Message> messages)
      implements MailboxChange {
    public Copied {
      messages = List.copyOf(messages);
    }

    @Override
    public MailboxState applyTo(MailboxState state) {
      Transfer transfer =
          new Transfer(source, state.uidValidity(), state.uidNext(), sourceModseq, modseq);
      return state
          .appended(messages, modseq)
          .remembering(state.placed(), state.transfers().plus(operation, transfer));
    }

    @Override
    public Optional<MailboxEvent.Changed> told(MailboxState before, MailboxState after) {
      return Told.of(before, after, messages, List.of(), UidSet.EMPTY);
    }

    @Override
    public List<Reference> starts() {
      return messages.stream().map(MailboxChange::reference).toList();
    }

    /** A full disk must not hold up a move: most mail programs delete by moving to the trash. */
    @Override
    public boolean makesRoom() {
      return isMove;
    }

    @Override
    public long grownBy() {
      return messages.stream().mapToLong(Message::size).sum();
    }
  }

  /** Flags changed. */
  record FlagsChanged(long modseq, List<Group> groups, List<Passage> passages)
      implements MailboxChange {
    /** Messages that have the same flags now. */
    public record Group(UidSet uids, FlagSet flags) {}

    public FlagsChanged {
      groups = List.copyOf(groups);
      passages = List.copyOf(passages);
    }

    /** As it is read back. */
    public FlagsChanged(long modseq, List<Group> groups) {
      this(modseq, groups, List.of());
    }

    @Override
    public MailboxState applyTo(MailboxState state) {
      MessageTable table = state.messages();
      for (Group group : groups) {
        FlagSet flags = FormerKeywords.named(group.flags(), state.keywords());
        table =
            table.withFlags(
                table.stream(group.uids())
                    .map(message -> message.withFlags(flags, modseq))
                    .toList());
      }
      return state.withMessages(table, modseq);
    }

    @Override
    public Optional<MailboxEvent.Changed> told(MailboxState before, MailboxState after) {
      List<Message> changed =
          groups.stream()
              .flatMap(group -> after.messages().stream(group.uids()))
              .sorted(Comparator.comparingLong(Message::uid))
              .toList();
      return Told.of(before, after, List.of(), changed, UidSet.EMPTY);
    }
  }

  /** The change of flags written with this one is that of a conditional store. */
  record StoreRemembered(ContentId operation, MailboxCommand.Stored answer)
      implements MailboxChange {
    @Override
    public MailboxState applyTo(MailboxState state) {
      return state.remembering(operation, answer);
    }
  }

  /**
   * Messages are gone for ever.
   *
   * @param freed octets that they had
   */
  record Expunged(
      long modseq, UidSet uids, List<Reference> stops, long freed, List<Passage> passages)
      implements MailboxChange {
    public Expunged {
      stops = List.copyOf(stops);
      passages = List.copyOf(passages);
    }

    /** As it is read back. */
    public Expunged(long modseq, UidSet uids, List<Reference> stops, long freed) {
      this(modseq, uids, stops, freed, List.of());
    }

    @Override
    public long grownBy() {
      return -freed;
    }

    @Override
    public MailboxState applyTo(MailboxState state) {
      return state.withMessages(state.messages().without(uids), modseq);
    }

    @Override
    public Optional<MailboxEvent.Changed> told(MailboxState before, MailboxState after) {
      return Told.of(before, after, List.of(), List.of(), uids);
    }
  }

  /** Messages are about to be copied to another mailbox and then removed here. */
  record MoveStarted(ContentId operation, UidSet uids, long target) implements MailboxChange {
    @Override
    public MailboxState applyTo(MailboxState state) {
      return state.withMove(operation, new Move(uids, target));
    }
  }

  /**
   * The target has them; they are gone here.
   *
   * @param freed octets that they had
   */
  record MoveFinished(
      ContentId operation,
      long modseq,
      long targetUidValidity,
      long targetFirstUid,
      long targetModseq,
      List<Reference> stops,
      long freed,
      List<Passage> passages)
      implements MailboxChange {
    public MoveFinished {
      stops = List.copyOf(stops);
      passages = List.copyOf(passages);
    }

    /** As it is read back. */
    public MoveFinished(
        ContentId operation,
        long modseq,
        long targetUidValidity,
        long targetFirstUid,
        long targetModseq,
        List<Reference> stops,
        long freed) {
      this(
          operation,
          modseq,
          targetUidValidity,
          targetFirstUid,
          targetModseq,
          stops,
          freed,
          List.of());
    }

    @Override
    public long grownBy() {
      return -freed;
    }

    @Override
    public MailboxState applyTo(MailboxState state) {
      UidSet uids = uids(state);
      Transfer transfer =
          new Transfer(uids, targetUidValidity, targetFirstUid, modseq, targetModseq);
      return state
          .withMessages(state.messages().without(uids), modseq)
          .withoutMove(operation)
          .remembering(state.placed(), state.transfers().plus(operation, transfer));
    }

    private UidSet uids(MailboxState before) {
      Move move = before.moves().get(operation);
      return move == null ? UidSet.EMPTY : move.uids();
    }

    @Override
    public Optional<MailboxEvent.Changed> told(MailboxState before, MailboxState after) {
      return Told.of(before, after, List.of(), List.of(), uids(before));
    }
  }

  /** The target would not have them; they stay. */
  record MoveAbandoned(ContentId operation) implements MailboxChange {
    @Override
    public MailboxState applyTo(MailboxState state) {
      return state.withoutMove(operation);
    }
  }

  /** A session was told of all messages below this UID. */
  record RecentTaken(long uid) implements MailboxChange {
    @Override
    public MailboxState applyTo(MailboxState state) {
      return state.withRecentFrom(uid);
    }
  }

  /** The mailbox is no more; its messages go after it. */
  record Deleted() implements MailboxChange {
    @Override
    public MailboxState applyTo(MailboxState state) {
      return state.deleted();
    }
  }
}
