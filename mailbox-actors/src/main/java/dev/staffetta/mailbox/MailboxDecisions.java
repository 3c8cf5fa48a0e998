package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxChange.FlagsChanged;
import dev.staffetta.mailbox.MailboxCommand.Expunged;
import dev.staffetta.mailbox.MailboxCommand.Stored;
import dev.staffetta.mailbox.MailboxState.Stage;
import dev.staffetta.model.FlagSet;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.SystemFlags;
import dev.staffetta.model.UidSet;
import dev.staffetta.model.VisibilityChange;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.sharding.CommandDecision;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.store.content.ContentReference;
import dev.staffetta.store.deleted.Retention;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.stream.LongStream;
import org.apache.pekko.Done;

/** The command handlers of a mailbox, as pure functions of its state. */
final class MailboxDecisions {
  private MailboxDecisions() {}

  /** What an empty mailbox writes first is that it is there; after a rollback, how it goes on. */
  static <R> CommandDecision<MailboxChange, R> decide(
      MailboxState state, MailboxCommand.Change<R> command, MailboxContext context) {
    MailboxState open = state.opened(context.newUidValidity());
    CommandDecision<MailboxChange, R> decision =
        ImportDecisions.decide(open, now -> command.decide(now, context.limits()));
    boolean isNew = open.stage() != state.stage();
    boolean isRenewed = state.epoch() < context.epoch() && context.newUidValidity() > 0;
    if (decision.changes().isEmpty()) {
      return decision;
    }
    List<MailboxChange> changes = new ArrayList<>();
    if (isNew) {
      changes.add(new MailboxChange.Created(open.uidValidity()));
    }
    if (isRenewed) {
      changes.add(new MailboxChange.Renewed(context.epoch(), open.uidValidity(), open.uidNext()));
    }
    decision.changes().forEach(change -> changes.add(change.savedAt(context.now())));
    return new CommandDecision<>(changes, decision.answer());
  }

  /** RFC 9051 6.3.12, RFC 8508 3.4, and delivery. */
  static CommandDecision<MailboxChange, Mailboxes.Appended> append(
      MailboxState state, MailboxCommand.Append command, MailboxLimits limits) {
    requireOpen(state);
    OptionalLong before = state.placed().uid(command.content());
    if (before.isPresent()) {
      return CommandDecision.answer(
          new Mailboxes.Appended(
              state.visibleUidValidity(), before.getAsLong(), state.highestModseq()));
    }
    requireRoom(state, 1, limits);
    FlagNameResolver.AssignedFlags given = FlagNameResolver.forNewMessage(state, command.flags());
    FlagSet flags = given.flags();
    Message message =
        new Message(
            state.uidNext(),
            flags.system(),
            flags.keywords(),
            state.highestModseq() + 1,
            command.size(),
            command.internalDate().truncatedTo(ChronoUnit.SECONDS),
            command.content());
    List<MailboxChange> changes = new ArrayList<>(given.changes());
    changes.add(new MailboxChange.Appended(message, command.inline().stream().toList()));
    long modseq = message.modseq();
    if (command.replaced() > 0 && state.messages().find(command.replaced()).isPresent()) {
      modseq++;
      changes.add(expunged(modseq, state, UidSet.of(command.replaced()), Optional.empty()));
    }
    boolean lacksKeywords =
        flags.keywords().names().size() < FlagSet.of(command.flags()).keywords().names().size();
    return CommandDecision.answer(
        new Mailboxes.Appended(state.visibleUidValidity(), message.uid(), modseq, lacksKeywords),
        changes);
  }

  /** The target's side of RFC 9051 6.4.7 and 6.4.8: COPY and MOVE. */
  static CommandDecision<MailboxChange, TransferResult> receive(
      MailboxState state, MailboxCommand.Receive command, MailboxLimits limits) {
    requireOpen(state);
    Optional<TransferResult> before = state.transfers().find(command.operation());
    if (before.isPresent()) {
      return CommandDecision.answer(before.get());
    }
    int count = command.messages().size();
    if (count > limits.copied()) {
      throw new Refusal(Refusal.Code.LIMIT, tooManyToCopy(limits));
    }
    requireRoom(state, count, limits);
    UidSet source = UidSet.ofAscending(command.messages().stream().mapToLong(Message::uid));
    long modseq = state.highestModseq() + 1;
    if (count == 0) {
      return CommandDecision.answer(
          new TransferResult(
              source,
              state.visibleUidValidity(),
              state.uidNext(),
              command.sourceModseq(),
              state.highestModseq()));
    }
    FlagNameResolver named = new FlagNameResolver(state);
    List<Message> messages = new ArrayList<>(count);
    for (Message message : command.messages()) {
      FlagSet flags = named.normalize(message.flagSet());
      messages.add(
          new Message(
              state.uidNext() + messages.size(),
              flags.system(),
              flags.keywords(),
              modseq,
              message.size(),
              message.internalDate(),
              message.content()));
    }
    List<MailboxChange> changes = new ArrayList<>(named.changes());
    changes.add(
        new MailboxChange.Copied(
            command.operation(),
            command.isMove(),
            source,
            command.sourceModseq(),
            modseq,
            messages));
    return CommandDecision.answer(
        new TransferResult(
            source, state.visibleUidValidity(), state.uidNext(), command.sourceModseq(), modseq),
        changes);
  }

  /** RFC 9051 6.4.6; a message that has the flags already is not changed. */
  static CommandDecision<MailboxChange, Stored> store(
      MailboxState state, MailboxCommand.StoreFlags command, MailboxLimits limits) {
    requireOpen(state);
    Optional<Stored> before = state.stores().find(command.operation());
    if (before.isPresent()) {
      return CommandDecision.answer(before.get());
    }
    MessageTable table = state.messages();
    PrimitiveIterator.OfInt numbers = table.sequenceNumbers(command.uids()).iterator();
    FlagNameResolver named = new FlagNameResolver(state);
    FlagSet flags =
        command.mode() == StoreMode.REMOVE
            ? FlagSet.of(command.flags())
            : named.flags(command.flags());
    Map<FlagSet, List<Long>> uidsByFlags = new LinkedHashMap<>();
    List<Long> modified = new ArrayList<>();
    List<VisibilityChange> passages = new ArrayList<>();
    long modseq = state.highestModseq() + 1;
    OptionalLong next = OptionalLong.empty();
    int changed = 0;
    while (numbers.hasNext()) {
      Message message = table.get(numbers.nextInt());
      if (changed == limits.flagged()) {
        next = OptionalLong.of(message.uid());
        break;
      }
      if (command.unchangedSince().isPresent()
          && message.modseq() > command.unchangedSince().get()) {
        modified.add(message.uid());
        continue;
      }
      FlagSet after = message.flagSet().after(command.mode(), flags);
      if (!after.equals(message.flagSet())) {
        uidsByFlags.computeIfAbsent(after, f -> new ArrayList<>()).add(message.uid());
        if (isSeen(after.system()) != isSeen(message.flags())) {
          passages.add(
              new VisibilityChange(
                  modseq, message.uid(), message.content(), !isSeen(after.system())));
        }
        changed++;
      }
    }
    UidSet left = ascending(modified);
    if (changed == 0) {
      return CommandDecision.answer(new Stored(state.highestModseq(), left, next));
    }
    List<FlagsChanged.Group> groups = new ArrayList<>();
    uidsByFlags.forEach(
        (after, uids) -> groups.add(new FlagsChanged.Group(ascending(uids), after)));
    List<MailboxChange> changes = new ArrayList<>(named.changes());
    changes.add(new FlagsChanged(modseq, groups, passages));
    Stored stored = new Stored(modseq, left, next);
    if (command.unchangedSince().isPresent()) {
      changes.add(new MailboxChange.ConditionalStoreRecorded(command.operation(), stored));
    }
    return CommandDecision.answer(stored, changes);
  }

  /** RFC 9051 6.4.3 and 6.4.9. */
  static CommandDecision<MailboxChange, Expunged> expunge(
      MailboxState state, MailboxCommand.Expunge command, MailboxLimits limits) {
    requireOpen(state);
    MessageTable table = state.messages();
    LongStream uids;
    if (command.which() instanceof Mailboxes.Expunge.Exactly exactly) {
      uids = table.sequenceNumbers(exactly.uids()).mapToLong(table::uid);
    } else {
      UidSet among = expungeCandidates(command.which());
      uids = table.uidsWithFlags(SystemFlags.DELETED).filter(among::contains);
    }
    long[] first = uids.limit(limits.removed() + 1L).toArray();
    boolean isWhole = first.length <= limits.removed();
    UidSet taken = UidSet.ofAscending(LongStream.of(first).limit(limits.removed()));
    if (taken.isEmpty()) {
      return CommandDecision.answer(new Expunged(state.highestModseq(), taken, true));
    }
    long modseq = state.highestModseq() + 1;
    return CommandDecision.answer(
        new Expunged(modseq, taken, isWhole),
        List.of(expunged(modseq, state, taken, command.retention())));
  }

  /** The messages that an expunge looks at. */
  static UidSet expungeCandidates(Mailboxes.Expunge which) {
    if (which instanceof Mailboxes.Expunge.DeletedAmong among) {
      return among.uids();
    }
    return which instanceof Mailboxes.Expunge.Exactly exactly ? exactly.uids() : UidSets.ALL;
  }

  /** The source's side of RFC 9051 6.4.8: notes what is to go where, before anything goes. */
  static CommandDecision<MailboxChange, TransferResult> move(
      MailboxState state, MailboxCommand.Move command, MailboxLimits limits) {
    requireOpen(state);
    Optional<TransferResult> before = state.transfers().find(command.operation());
    if (before.isPresent()) {
      return CommandDecision.answer(before.get());
    }
    if (state.moves().containsKey(command.operation())) {
      return CommandDecision.later(List.of());
    }
    MessageTable table = state.messages();
    UidSet uids =
        UidSet.ofAscending(
            table.sequenceNumbers(command.uids()).limit(limits.removed()).mapToLong(table::uid));
    if (uids.isEmpty()) {
      return CommandDecision.answer(TransferResult.none(state));
    }
    return CommandDecision.later(
        List.of(new MailboxChange.MoveStarted(command.operation(), uids, command.target())));
  }

  /** The source's side of RFC 9051 6.4.7: the target answers. */
  static CommandDecision<MailboxChange, TransferResult> copy(
      MailboxState state, MailboxCommand.Copy command, MailboxLimits limits) {
    requireOpen(state);
    long count =
        state.messages().sequenceNumbers(command.uids()).limit(limits.copied() + 1L).count();
    if (count > limits.copied()) {
      throw new Refusal(Refusal.Code.LIMIT, tooManyToCopy(limits));
    }
    return CommandDecision.later(List.of());
  }

  /** The target has the messages, or will not have them. */
  static CommandDecision<MailboxChange, TransferResult> moveAnswered(
      MailboxState state, MailboxCommand.MoveAnswered command) {
    MailboxState.Move move = state.moves().get(command.operation());
    if (move == null) {
      return CommandDecision.later(List.of());
    }
    if (command.answer() instanceof EntityReply.Refused<TransferResult> refused) {
      return new CommandDecision<>(
          List.of(new MailboxChange.MoveAbandoned(command.operation())), Optional.of(refused));
    }
    TransferResult there = command.answer().orElseThrow();
    long modseq = state.highestModseq() + 1;
    TransferResult transfer =
        new TransferResult(
            move.uids(),
            there.targetUidValidity(),
            there.targetFirstUid(),
            modseq,
            there.targetModseq());
    return CommandDecision.answer(
        transfer,
        List.of(
            new MailboxChange.MoveFinished(
                command.operation(),
                modseq,
                there.targetUidValidity(),
                there.targetFirstUid(),
                there.targetModseq(),
                references(state.messages(), move.uids()),
                size(state.messages(), move.uids()),
                gone(modseq, state.messages(), move.uids()))));
  }

  static CommandDecision<MailboxChange, Done> takeRecent(MailboxState state) {
    return state.stage() != Stage.OPEN || state.recentFrom() == state.uidNext()
        ? CommandDecision.answer(Done.getInstance())
        : CommandDecision.answer(
            Done.getInstance(), List.of(new MailboxChange.RecentTaken(state.uidNext())));
  }

  static CommandDecision<MailboxChange, Done> delete(
      MailboxState state, MailboxCommand.Delete command) {
    boolean isOther = state.uidValidity() > command.uidValidity();
    if (state.stage() == Stage.ABSENT || isOther) {
      return CommandDecision.answer(Done.getInstance());
    }
    if (state.stage() == Stage.DELETED) {
      return state.messages().isEmpty()
          ? CommandDecision.answer(Done.getInstance())
          : CommandDecision.later(List.of());
    }
    return state.messages().isEmpty()
        ? CommandDecision.answer(Done.getInstance(), List.of(new MailboxChange.Deleted()))
        : CommandDecision.later(List.of(new MailboxChange.Deleted()));
  }

  /** What has \Deleted is no mail to who asks (RFC 8621 2.5), and goes with the mailbox. */
  static CommandDecision<MailboxChange, Boolean> deleteEmpty(MailboxState state) {
    requireOpen(state);
    return state.messages().countDeleted() < state.messages().size()
        ? CommandDecision.answer(false)
        : CommandDecision.answer(true, List.of(new MailboxChange.Deleted()));
  }

  /**
   * Messages on their way elsewhere stay until they are there, or cannot go: nobody deleted them.
   */
  static CommandDecision<MailboxChange, Done> purgeNextBatch(
      MailboxState state, Optional<Retention> retention, MailboxLimits limits) {
    MessageTable table = state.messages();
    if (state.stage() != Stage.DELETED || table.isEmpty()) {
      return CommandDecision.answer(Done.getInstance());
    }
    UidSet uids =
        UidSet.ofAscending(
            LongStream.rangeClosed(1, table.size())
                .map(n -> table.uid((int) n))
                .filter(uid -> !state.isMoving(uid))
                .limit(limits.removed()));
    if (uids.isEmpty()) {
      return CommandDecision.later(List.of());
    }
    MailboxChange change = expunged(state.highestModseq() + 1, state, uids, retention);
    return uids.size() == table.size()
        ? CommandDecision.answer(Done.getInstance(), List.of(change))
        : CommandDecision.later(List.of(change));
  }

  /** A copy is all or none, so it must be small enough for one write. */
  private static String tooManyToCopy(MailboxLimits limits) {
    return "at most " + limits.copied() + " messages can be copied at a time";
  }

  static void requireOpen(MailboxState state) {
    if (state.stage() != Stage.OPEN) {
      throw new Refusal(Refusal.Code.NONEXISTENT, "the mailbox does not exist");
    }
  }

  static void requireRoom(MailboxState state, int more, MailboxLimits limits) {
    if (state.messages().size() + more > limits.messages()) {
      throw new Refusal(
          Refusal.Code.LIMIT, "a mailbox has at most " + limits.messages() + " messages");
    }
    // RFC 9051 2.3.1.1: UIDs are 32 bits wide and never used again.
    if (state.uidNext() + more > UidSets.last(UidSets.ALL)) {
      throw new Refusal(Refusal.Code.LIMIT, "the mailbox has no UIDs left: make a new one");
    }
  }

  private static MailboxChange expunged(
      long modseq, MailboxState state, UidSet uids, Optional<Retention> retention) {
    MessageTable table = state.messages();
    return new MailboxChange.Expunged(
        modseq,
        uids,
        references(table, uids),
        size(table, uids),
        gone(modseq, table, uids),
        RetentionKeys.records(state, uids, retention));
  }

  /** What has \Deleted is out of sight already. */
  private static List<VisibilityChange> gone(long modseq, MessageTable table, UidSet uids) {
    return table.stream(uids)
        .filter(message -> isSeen(message.flags()))
        .map(message -> new VisibilityChange(modseq, message.uid(), message.content(), true))
        .toList();
  }

  private static boolean isSeen(long flags) {
    return (flags & SystemFlags.DELETED) == 0;
  }

  private static long size(MessageTable table, UidSet uids) {
    return table.stream(uids).mapToLong(Message::size).sum();
  }

  private static List<ContentReference> references(MessageTable table, UidSet uids) {
    return table.stream(uids).map(MailboxChange::reference).toList();
  }

  private static UidSet ascending(List<Long> uids) {
    return UidSet.ofAscending(uids.stream().mapToLong(Long::longValue));
  }
}
