package dev.staffetta.imap.session;

import dev.staffetta.imap.fetch.FetchItem;
import dev.staffetta.imap.fetch.FetchRequest;
import dev.staffetta.imap.grammar.ImapCommand;
import dev.staffetta.imap.metadata.MetadataRequest;
import dev.staffetta.imap.notify.FolderReporter;
import dev.staffetta.imap.notify.FolderSnapshot;
import dev.staffetta.imap.notify.FolderWatchers;
import dev.staffetta.imap.notify.NotificationWriter;
import dev.staffetta.imap.notify.NotifyEvent;
import dev.staffetta.imap.notify.OwnChange;
import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import dev.staffetta.wire.SessionEffect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.Done;

/**
 * Sends the notifications that NOTIFY has asked for: at once between commands and during IDLE,
 * otherwise after the tagged response, where they cannot be taken for a command's own responses.
 * Does nothing in a session that has not used NOTIFY.
 */
final class Notifier {
  private Notifier() {}

  static void onCommand(ImapStepBuilder turn, ImapCommand command) {
    update(turn, state -> state.withRunning(Optional.of(command)));
  }

  /** The running command has added messages, which get no FETCH response (RFC 5465 5.2). */
  static void onOwnMessages(ImapStepBuilder turn, MailboxId mailbox, LongStream uids) {
    if (turn.state().selection().filter(selected -> selected.id().equals(mailbox)).isPresent()) {
      update(turn, state -> state.withOwnMessages(UidSet.ofAscending(uids)));
    }
  }

  /**
   * A command has had its tagged response. What waits is sent in a step of its own, because the
   * command may yet switch compression on, or log out.
   */
  static void onCommandEnd(ImapStepBuilder turn, boolean isOk) {
    turn.state()
        .notifications()
        .ifPresent(
            state -> {
              Set<OwnChange> own =
                  state.running().filter(any -> isOk).map(Notifier::ownChanges).orElse(Set.of());
              Consumer<ImapStepBuilder> finish =
                  t -> {
                    update(t, later -> later.withRunning(Optional.empty()));
                    reportFolders(t, own);
                    push(t);
                  };
              if (own.isEmpty() || state.watch().isEmpty()) {
                turn.ask(
                    effect(watchers -> {}),
                    (t, done) -> finish.accept(t),
                    (t, refusal) -> finish.accept(t));
              } else {
                scan(turn, finish);
              }
            });
  }

  /** Reports all that was acknowledged to anybody before now, as far as it can be read. */
  static void catchUp(ImapStepBuilder turn, Consumer<ImapStepBuilder> then) {
    scan(
        turn,
        t -> {
          reportFolders(t, Set.of());
          then.accept(t);
        });
  }

  /** Reports what waits, unless a command other than IDLE is being received or run. */
  static void push(ImapStepBuilder turn) {
    ImapState session = turn.state();
    if (session.notifications().isEmpty()) {
      return;
    }
    NotifyState state = session.notifications().get();
    boolean isBetweenCommands =
        session.underWay().isEmpty()
            && state.running().isEmpty()
            && session.reading().equals(ImapInputHandler.COMMAND);
    if (isBetweenCommands && state.watchesSelected()) {
      turn.pushUpdates(
          state.selected().isDelayed()
              ? MailboxUpdates.ExpungePolicy.KEPT_BACK
              : MailboxUpdates.ExpungePolicy.TOLD);
    }
    if (isBetweenCommands || session.isIdling()) {
      reportFolders(turn, Set.of());
    }
  }

  /**
   * Sends the FETCH items of MessageNew, after EXISTS. They never set \Seen.
   *
   * @param known the messages that the client knew before EXISTS
   */
  static void fetchNewMessages(ImapStepBuilder turn, NotifyState state, MessageTable known) {
    SelectedMailbox selection = turn.selection();
    MessageTable table = selection.told();
    if (state.selected().fetchItems().isEmpty()) {
      return;
    }
    int old = known.isEmpty() ? 0 : table.countBelow(known.uid(known.size()) + 1);
    UidSet uids =
        UidSet.ofAscending(
            IntStream.rangeClosed(old + 1, table.size())
                .mapToLong(table::uid)
                .filter(uid -> !state.ownMessages().contains(uid)));
    if (uids.isEmpty()) {
      return;
    }
    ImapState session = turn.state();
    List<FetchItem> items = new ArrayList<>(state.selected().fetchItems());
    if (session.includesUidInUpdates()
        && !session.isUidOnly()
        && !items.contains(FetchItem.Attribute.UID)) {
      items.add(0, FetchItem.Attribute.UID);
    }
    long ticket = turn.newNumber();
    turn.emit(
        new ImapReply.FetchResponses(
            ticket,
            new FetchRequest(
                selection.id().account(),
                table,
                SequenceNumberList.of(uids, table),
                items,
                selection.recent(),
                session.isRev2(),
                session.isUidOnly())));
    turn.start(new ImapEffect.AwaitConsumed(ticket));
  }

  static void record(ImapStepBuilder turn, FolderSnapshot snapshot) {
    watch(turn)
        .ifPresent(
            watch -> update(turn, state -> state.withReporter(watch.reporter().with(snapshot))));
  }

  /** Lets a watcher scan again. */
  static void resume(ImapStepBuilder turn, long watcher) {
    turn.start(effect(watchers -> watchers.resume(watcher)));
  }

  static NotificationWriter writer(ImapStepBuilder turn) {
    return new NotificationWriter(
        turn.state().nameEncoding(), turn.state().hasEnabled(ImapExtension.CONDSTORE));
  }

  static Optional<FolderReporter.Selection> selection(ImapStepBuilder turn) {
    return turn.state()
        .selection()
        .map(selected -> new FolderReporter.Selection(selected.id(), selected.toldUpTo()));
  }

  /** An effect that is done at once. */
  static SessionEffect<ImapEnvironment, Done> effect(Consumer<FolderWatchers> action) {
    return environment -> {
      action.accept(environment.folderWatchers());
      return CompletableFuture.completedFuture(Done.done());
    };
  }

  /** If the scan fails, the watcher repeats it in the background. */
  private static void scan(ImapStepBuilder turn, Consumer<ImapStepBuilder> then) {
    if (watch(turn).isEmpty()) {
      then.accept(turn);
      return;
    }
    long number = watch(turn).get().number();
    turn.ask(
        environment -> environment.folderWatchers().scan(number),
        (t, snapshot) -> {
          record(t, snapshot);
          then.accept(t);
        },
        (t, refusal) -> then.accept(t));
  }

  private static void reportFolders(ImapStepBuilder turn, Set<OwnChange> own) {
    watch(turn)
        .ifPresent(
            watch -> {
              FolderReporter.Report report =
                  watch.reporter().report(writer(turn), selection(turn), own);
              report.lines().forEach(turn::send);
              update(turn, state -> state.withReporter(report.after()));
            });
  }

  private static Set<OwnChange> ownChanges(ImapCommand command) {
    if (command instanceof ImapCommand.Create create) {
      return ownName(create.mailbox());
    } else if (command instanceof ImapCommand.Delete delete) {
      return ownName(delete.mailbox());
    } else if (command instanceof ImapCommand.Rename rename) {
      return ownName(rename.from(), rename.to());
    } else if (command instanceof ImapCommand.Subscribe subscribe) {
      return Set.of(new OwnChange(NotifyEvent.SUBSCRIPTION_CHANGE, subscribe.mailbox()));
    } else if (command instanceof ImapCommand.Unsubscribe unsubscribe) {
      return Set.of(new OwnChange(NotifyEvent.SUBSCRIPTION_CHANGE, unsubscribe.mailbox()));
    } else if (command instanceof ImapCommand.Metadata metadata
        && metadata.request() instanceof MetadataRequest.SetMetadata change) {
      return Set.of(new OwnChange(NotifyEvent.MAILBOX_METADATA_CHANGE, change.mailbox()));
    }
    return Set.of();
  }

  private static Set<OwnChange> ownName(String... names) {
    return Arrays.stream(names)
        .map(name -> new OwnChange(NotifyEvent.MAILBOX_NAME, name))
        .collect(Collectors.toSet());
  }

  private static Optional<NotifyState.Watch> watch(ImapStepBuilder turn) {
    return turn.state().notifications().flatMap(NotifyState::watch);
  }

  private static void update(ImapStepBuilder turn, UnaryOperator<NotifyState> change) {
    if (turn.state().notifications().isPresent()) {
      turn.state(turn.state().withNotifications(turn.state().notifications().map(change)));
    }
  }
}
