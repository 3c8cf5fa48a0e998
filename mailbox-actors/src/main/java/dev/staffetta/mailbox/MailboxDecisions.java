package dev.staffetta.mailbox;

import dev.staffetta.mailbox.MailboxChange.FlagsChanged;
import dev.staffetta.mailbox.MailboxCommand.Expunged;
import dev.staffetta.mailbox.MailboxCommand.Stored;
import dev.staffetta.mailbox.MailboxState.Stage;
import dev.staffetta.ports.FlagSet;
import dev.staffetta.ports.Flags;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.MessageTable;
import dev.staffetta.ports.Passage;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.StoreMode;
import dev.staffetta.ports.UidSet;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.Decision;
import dev.staffetta.store.content.Reference;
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
  static <R> Decision<MailboxChange, R> decide(
      MailboxState state, MailboxCommand.Change<R> command, MailboxContext context) {
    MailboxState open = state.opened(context.newUidValidity());
    Decision<MailboxChange, R> decision = command.decide(open, context.limits());
    boolean isNew = open.stage() != state.stage();
    boolean isRenewed = state.epoch() < context.epoch() && context.newUidValidity() > 0;
    if (!(isNew || isRenewed) || decision.changes().isEmpty()) {
      return decision;
    }
    List<MailboxChange> changes = new ArrayList<>();
    if (isNew) {
      changes.add(new MailboxChange.Created(open.uidValidity()));
    }
    if (isRenewed) {
      changes.add(new MailboxChange.Renewed(context.epoch(), open.uidValidity(), open.uidNext()));
    }
    changes.addAll(decision.changes());
    return new Decision<>(changes, decision.answer());
  }

  /** RFC 9051 6.3.12, RFC 8508 3.4, and delivery. */
  static Decision<MailboxChange, Mailboxes.Appended> append(
      MailboxState state, MailboxCommand.Append command, MailboxLimits limits) {
    requireOpen(state);
    OptionalLong before = state.placed().uid(command.content());
    if (before.isPresent()) {
      return Decision.answer(
          new Mailboxes.Appended(state.uidValidity(), before.getAsLong(), state.highestModseq()));
    }
    requireRoom(state, 1, limits);
    NamedFlags.Given given = NamedFlags.given(state, command.flags());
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
    changes.add(new MailboxChange.Appended(message, command.small().stream().toList()));
    long modseq = message.modseq();
    if (command.replaced() > 0 && state.messages().find(command.replaced()).isPresent()) {
      modseq++;
      changes.add(expunged(modseq, state.messages(), UidSet.of(command.replaced())));
    }
    boolean lacksKeywords =
        flags.keywords().names().size() < FlagSet.of(command.flags()).keywords().names().size();
    return Decision.answer(
        new Mailboxes.Appended(state.uidValidity(), message.uid(), modseq, lacksKeywords), changes);
  }

  /** The target's side of RFC 9051 6.4.7 and 6.4.8: COPY and MOVE. */
  static Decision<MailboxChange, Transfer> receive(
      MailboxState state, MailboxCommand.Receive command, MailboxLimits limits) {
    requireOpen(state);
    Optional<Transfer> before = state.transfers().find(command.operation());
    if (before.isPresent()) {
      return Decision.answer(before.get());
    }
    int count = command.messages().size();
    if (count > limits.copied()) {
      throw new Refusal(Refusal.Code.LIMIT, tooManyToCopy(limits));
    }
    requireRoom(state, count, limits);
    UidSet source = UidSet.ofAscending(command.messages().stream().mapToLong(Message::uid));
    long modseq = state.highestModseq() + 1;
    if (count == 0) {
      return Decision.answer(
          new Transfer(
              source,
              state.uidValidity(),
              state.uidNext(),
              command.sourceModseq(),
              state.highestModseq()));
    }
    NamedFlags named = new NamedFlags(state);
    List<Message> messages = new ArrayList<>(count);
    for (Message message : command.messages()) {
      FlagSet flags = named.spelled(message.flagSet());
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
    return Decision.answer(
        new Transfer(source, state.uidValidity(), state.uidNext(), command.sourceModseq(), modseq),
        changes);
  }

  /** RFC 9051 6.4.6; a message that has the flags already is not changed. */
  static Decision<MailboxChange, Stored> store(
      MailboxState state, MailboxCommand.StoreFlags command, MailboxLimits limits) {
    requireOpen(state);
    Optional<Stored> before = state.stores().find(command.operation());
    if (before.isPresent()) {
      return Decision.answer(before.get());
    }
    MessageTable table = state.messages();
    PrimitiveIterator.OfInt numbers = table.sequenceNumbers(command.uids()).iterator();
    NamedFlags named = new NamedFlags(state);
    FlagSet flags =
        command.mode() == StoreMode.REMOVE
            ? FlagSet.of(command.flags())
            : named.flags(command.flags());
    Map<FlagSet, List<Long>> uidsByFlags = new LinkedHashMap<>();
    List<Long> modified = new ArrayList<>();
    List<Passage> passages = new ArrayList<>();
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
              new Passage(modseq, message.uid(), message.content(), !isSeen(after.system())));
        }
        changed++;
      }
    }
    UidSet left = ascending(modified);
    if (changed == 0) {
      return Decision.answer(new Stored(state.highestModseq(), left, next));
    }
    List<FlagsChanged.Group> groups = new ArrayList<>();
    uidsByFlags.forEach(
        (after, uids) -> groups.add(new FlagsChanged.Group(ascending(uids), after)));
    List<MailboxChange> changes = new ArrayList<>(named.changes());
    changes.add(new FlagsChanged(modseq, groups, passages));
    Stored stored = new Stored(modseq, left, next);
    if (command.unchangedSince().isPresent()) {
      changes.add(new MailboxChange.StoreRemembered(command.operation(), stored));
    }
    return Decision.answer(stored, changes);
  }

  /** RFC 9051 6.4.3 and 6.4.9. */
  static Decision<MailboxChange, Expunged> expunge(
      MailboxState state, MailboxCommand.Expunge command, MailboxLimits limits) {
    requireOpen(state);
    MessageTable table = state.messages();
    LongStream uids;
    if (command.which() instanceof Mailboxes.Expunge.Exactly exactly) {
      uids = table.sequenceNumbers(exactly.uids()).mapToLong(table::uid);
    } else {
      UidSet among = among(command.which());
      uids = table.uidsWithFlags(Flags.DELETED).filter(among::contains);
    }
    long[] first = uids.limit(limits.removed() + 1L).toArray();
    boolean isWhole = first.length <= limits.removed();
    UidSet taken = UidSet.ofAscending(LongStream.of(first).limit(limits.removed()));
    if (taken.isEmpty()) {
      return Decision.answer(new Expunged(state.highestModseq(), taken, true));
    }
    long modseq = state.highestModseq() + 1;
    return Decision.answer(
        new Expunged(modseq, taken, isWhole), List.of(expunged(modseq, table, taken)));
  }

  /** The messages that an expunge looks at. */
  static UidSet among(Mailboxes.Expunge which) {
    if (which instanceof Mailboxes.Expunge.DeletedAmong among) {
      return among.uids();
    }
    return which instanceof Mailboxes.Expunge.Exactly exactly ? exactly.uids() : UidSets.ALL;
  }

  /** The source's side of RFC 9051 6.4.8: notes what is to go where, before anything goes. */
  static Decision<MailboxChange, Transfer> move(
      MailboxState state, MailboxCommand.Move command, MailboxLimits limits) {
    requireOpen(state);
    Optional<Transfer> before = state.transfers().find(command.operation());
    if (before.isPresent()) {
      return Decision.answer(before.get());
    }
    if (state.moves().containsKey(command.operation())) {
      return Decision.later(List.of());
    }
    MessageTable table = state.messages();
    UidSet uids =
        UidSet.ofAscending(
            table.sequenceNumbers(command.uids()).limit(limits.removed()).mapToLong(table::uid));
    if (uids.isEmpty()) {
      return Decision.answer(Transfer.none(state));
    }
    return Decision.later(
        List.of(new MailboxChange.MoveStarted(command.operation(), uids, command.target())));
  }

  /** The source's side of RFC 9051 6.4.7: the target answers. */
  static Decision<MailboxChange, Transfer> copy(
      MailboxState state, MailboxCommand.Copy command, MailboxLimits limits) {
    requireOpen(state);
    long count =
        state.messages().sequenceNumbers(command.uids()).limit(limits.copied() + 1L).count();
    if (count > limits.copied()) {
      throw new Refusal(Refusal.Code.LIMIT, tooManyToCopy(limits));
    }
    return Decision.later(List.of());
  }

  /** The target has the messages, or will not have them. */
  static Decision<MailboxChange, Transfer> moveAnswered(
      MailboxState state, MailboxCommand.MoveAnswered command) {
    MailboxState.Move move = state.moves().get(command.operation());
    if (move == null) {
      return Decision.later(List.of());
    }
    if (command.answer() instanceof Answer.Refused<Transfer> refused) {
      return new Decision<>(
          List.of(new MailboxChange.MoveAbandoned(command.operation())), Optional.of(refused));
    }
    Transfer there = command.answer().orRefuse();
    long modseq = state.highestModseq() + 1;
    Transfer transfer =
        new Transfer(
            move.uids(),
            there.targetUidValidity(),
            there.targetFirstUid(),
            modseq,
            there.targetModseq());
    return Decision.answer(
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

  static Decision<MailboxChange, Done> takeRecent(MailboxState state) {
    return state.stage() != Stage.OPEN || state.recentFrom() == state.uidNext()
        ? Decision.answer(Done.getInstance())
        : Decision.answer(
            Done.getInstance(), List.of(new MailboxChange.RecentTaken(state.uidNext())));
  }

  static Decision<MailboxChange, Done> delete(MailboxState state, MailboxCommand.Delete command) {
    boolean isOther = state.uidValidity() > command.uidValidity();
    if (state.stage() == Stage.ABSENT || isOther) {
      return Decision.answer(Done.getInstance());
    }
    if (state.stage() == Stage.DELETED) {
      return state.messages().isEmpty()
          ? Decision.answer(Done.getInstance())
          : Decision.later(List.of());
    }
    return state.messages().isEmpty()
        ? Decision.answer(Done.getInstance(), List.of(new MailboxChange.Deleted()))
        : Decision.later(List.of(new MailboxChange.Deleted()));
  }

  /** What has \Deleted is no mail to who asks (RFC 8621 2.5), and goes with the mailbox. */
  static Decision<MailboxChange, Boolean> deleteEmpty(MailboxState state) {
    requireOpen(state);
    return state.messages().countWithout(Flags.DELETED) > 0
        ? Decision.answer(false)
        : Decision.answer(true, List.of(new MailboxChange.Deleted()));
  }

  /**
   * Messages on their way elsewhere stay until they are there, or cannot go: nobody deleted them.
   */
  static Decision<MailboxChange, Done> letGo(MailboxState state, MailboxLimits limits) {
    MessageTable table = state.messages();
    if (state.stage() != Stage.DELETED || table.isEmpty()) {
      return Decision.answer(Done.getInstance());
    }
    UidSet uids =
        UidSet.ofAscending(
            LongStream.rangeClosed(1, table.size())
                .map(n -> table.uid((int) n))
                .filter(uid -> !state.isMoving(uid))
                .limit(limits.removed()));
    if (uids.isEmpty()) {
      return Decision.later(List.of());
    }
    MailboxChange change = expunged(state.highestModseq() + 1, table, uids);
    return uids.size() == table.size()
        ? Decision.answer(Done.getInstance(), List.of(change))
        : Decision.later(List.of(change));
  }

  /** A copy is all or none, so it must be small enough for one write. */
  private static String tooManyToCopy(MailboxLimits limits) {
    return "at most " + limits.copied() + " messages can be copied at a time";
  }

  private static void requireOpen(MailboxState state) {
    if (state.stage() != Stage.OPEN) {
      throw new Refusal(Refusal.Code.NONEXISTENT, "the mailbox does not exist");
    }
  }

  private static void requireRoom(MailboxState state, int more, MailboxLimits limits) {
    if (state.messages().size() + more > limits.messages()) {
      throw new Refusal(
          Refusal.Code.LIMIT, "a mailbox has at most " + limits.messages() + " messages");
    }
    // RFC 9051 2.3.1.1: UIDs are 32 bits wide and never used again.
    if (state.uidNext() + more > UidSets.last(UidSets.ALL)) {
      throw new Refusal(Refusal.Code.LIMIT, "the mailbox has no UIDs left: make a new one");
    }
  }

  private static MailboxChange expunged(long modseq, MessageTable table, UidSet uids) {
    return new MailboxChange.Expunged(
        modseq, uids, references(table, uids), size(table, uids), gone(modseq, table, uids));
  }

  /** What has \Deleted is out of sight already. */
  private static List<Passage> gone(long modseq, MessageTable table, UidSet uids) {
    return table.stream(uids)
        .filter(message -> isSeen(message.flags()))
        .map(message -> new Passage(modseq, message.uid(), message.content(), true))
        .toList();
  }

  private static boolean isSeen(long flags) {
    return (flags & Flags.DELETED) == 0;
  }

  private static long size(MessageTable table, UidSet uids) {
    return table.stream(uids).mapToLong(Message::size).sum();
  }

  private static List<Reference> references(MessageTable table, UidSet uids) {
    return table.stream(uids).map(MailboxChange::reference).toList();
  }

  private static UidSet ascending(List<Long> uids) {
    return UidSet.ofAscending(uids.stream().mapToLong(Long::longValue));
  }
}
