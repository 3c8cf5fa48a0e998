package dev.staffetta.imap.session;

import dev.staffetta.config.ImapSettings;
import dev.staffetta.imap.framing.ImapFramingMode;
import dev.staffetta.imap.reply.ImapFormatter;
import dev.staffetta.imap.reply.ImapReply;
import dev.staffetta.imap.reply.ImapResponseCode;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.UidSet;
import dev.staffetta.wire.ConnectionLogin;
import dev.staffetta.wire.PendingEffect.Continuation;
import dev.staffetta.wire.SessionEffect;
import dev.staffetta.wire.StepBuilder;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/** Builds the step that an IMAP session takes in response to one input. */
public final class ImapStepBuilder
    extends StepBuilder<ImapStepBuilder, ImapState, ImapReply, ImapEnvironment> {
  /** Up to so many update lines are made at once, more only as the client takes them. */
  private static final int MAX_EAGER_LINES = 64;

  private final ImapSettings settings;

  ImapStepBuilder(ImapState state, ImapSettings settings, Instant now) {
    super(state, now);
    this.settings = settings;
  }

  ImapSettings settings() {
    return settings;
  }

  /** The account that the client has logged in to. */
  AccountId account() {
    return state().login().orElseThrow().account();
  }

  /** The client acts for an account from now on, and is trusted with longer lines. */
  void logIn(ConnectionLogin login) {
    state(state().with(login));
    readLines();
  }

  /** The client acts for nobody; what it said since the login counts no more (RFC 8437 4.1). */
  void logOut() {
    NotifyHandler.replace(this, Optional.empty());
    state().login().ifPresent(login -> start(login.endEffect()));
    if (state().isCompressed()) {
      emit(new ImapReply.Compress(false));
    }
    state(state().loggedOut(now()));
    readLines();
  }

  /** The selected mailbox. */
  SelectedMailbox selection() {
    return state().selection().orElseThrow();
  }

  /** Whether a mailbox of another account is selected. */
  boolean isSharedSelected() {
    return state().selection().filter(s -> !s.id().account().equals(account())).isPresent();
  }

  void select(SelectedMailbox selection) {
    state(state().withSelection(Optional.of(selection)));
  }

  /** Changes what is known of the selected mailbox; false: the subscription is an earlier one. */
  boolean updateSelection(long subscription, UnaryOperator<SelectedMailbox> change) {
    Optional<SelectedMailbox> selection =
        state().selection().filter(s -> s.subscription() == subscription);
    selection.map(change).ifPresent(this::select);
    return selection.isPresent();
  }

  /** No mailbox is selected any more. */
  void unselect() {
    if (isSharedSelected()) {
      start(new ImapEffect.StopWatchingRights());
    }
    state()
        .selection()
        .ifPresent(selection -> start(new ImapEffect.CloseMailbox(selection.open())));
    state(state().withSelection(Optional.empty()));
  }

  /**
   * The client makes use of an extension, which stays enabled. Who has a mailbox selected is told
   * from where on it hears of modseqs (RFC 7162 3.1.2.1).
   */
  void enable(ImapExtension extension) {
    Set<ImapExtension> enabled = EnumSet.of(extension);
    enabled.addAll(state().enabled());
    if (extension == ImapExtension.QRESYNC) {
      enabled.add(ImapExtension.CONDSTORE);
    }
    boolean knewModseqs = state().hasEnabled(ImapExtension.CONDSTORE);
    state(state().withEnabled(enabled));
    if (state().selection().isEmpty()) {
      return;
    }
    if (!knewModseqs && state().hasEnabled(ImapExtension.CONDSTORE)) {
      sayHighestModseq();
    }
    if (state().isRev2()) {
      select(selection().withoutRecent());
    }
  }

  /** A mailbox's name as the client reads it. */
  String formatMailboxName(String name) {
    return ImapFormatter.mailbox(name, state().nameEncoding());
  }

  private void sayHighestModseq() {
    send(
        "* OK [HIGHESTMODSEQ "
            + selection().toldUpTo()
            + "] All changes up to this modseq have been reported");
  }

  /** For the reply to a command that expunged something (RFC 7162 3.2.7). */
  ImapResponseCode highestModseq() {
    return state().hasEnabled(ImapExtension.CONDSTORE)
        ? new ImapResponseCode("HIGHESTMODSEQ " + selection().current().highestModseq())
        : ImapResponseCode.NONE;
  }

  /** What the next frame will be. */
  void setInputHandler(ImapInputHandler reading) {
    state(state().with(reading));
  }

  boolean isLoginOverdue() {
    return !state().isAuthenticated()
        && now().isAfter(state().since().plus(settings.loginTimeout()));
  }

  /** What comes next is lines, as long as whoever is there may send them. */
  void readLines() {
    emit(
        new ImapReply.SetFramingMode(
            new ImapFramingMode.Lines(
                state().isAuthenticated()
                    ? settings.maxLineInBytes()
                    : settings.maxCommandBeforeLoginInBytes())));
  }

  /** A number that nothing else in this session has. */
  long newNumber() {
    state(state().withLastNumber(state().lastNumber() + 1));
    return state().lastNumber();
  }

  /** Says a line. */
  void send(String line) {
    emit(ImapReply.Text.line(line));
  }

  /** Asks a port and goes on with its answer; when there is none, the command ends with NO. */
  <A> void ask(SessionEffect<ImapEnvironment, A> effect, Continuation<ImapStepBuilder, A> then) {
    ask(effect, then, ImapStepBuilder::no);
  }

  /**
   * Goes on once the session knows the selected mailbox as it was at a modseq, so that what its own
   * command did is told before the tagged reply.
   */
  void afterViewAt(long modseq, Consumer<ImapStepBuilder> then) {
    SelectedMailbox selection = selection();
    if (selection.isGone() || selection.current().highestModseq() >= modseq) {
      then.accept(this);
      return;
    }
    ask(
        new ImapEffect.AwaitView(selection.subscription(), modseq),
        (turn, stands) -> {
          turn.select(turn.selection().withView(stands));
          then.accept(turn);
        });
  }

  /**
   * Goes on once the session knows all that the selected mailbox has acknowledged to anybody: who
   * asks for news (NOOP), or for what the session knows, must not miss what another session was
   * told is done. When the mailbox cannot say, the command ends with NO, since its answer might not
   * be true any more. The client is not told of it yet.
   */
  void whenUpToDate(Consumer<ImapStepBuilder> then) {
    if (state().selection().isEmpty() || selection().isGone()) {
      then.accept(this);
      return;
    }
    ask(
        new ImapEffect.HighestModseq(selection().id()),
        (turn, modseq) ->
            turn.afterViewAt(
                modseq,
                sure -> {
                  if (sure.selection().isGone()
                      || sure.selection().current().highestModseq() >= modseq) {
                    then.accept(sure);
                  } else {
                    sure.no(
                        ImapResponseCode.UNAVAILABLE,
                        "The mailbox is moving to another node, try again later");
                  }
                }),
        (turn, refusal) -> {
          if (refusal.code() == Refusal.Code.NONEXISTENT) {
            // Just deleted, which the session has not heard yet.
            turn.select(turn.selection().asGone());
            then.accept(turn);
          } else {
            turn.no(refusal);
          }
        });
  }

  /** Tells what happened in the selected mailbox, as far as the command under way allows. */
  void sendUpdates() {
    sendUpdates(UidSet.EMPTY);
  }

  /**
   * The same, and the flags of some messages in any case.
   *
   * @param flagsOf UIDs
   */
  void sendUpdates(UidSet flagsOf) {
    sendUpdates(
        mayTellExpunges()
            ? MailboxUpdates.ExpungePolicy.TOLD
            : MailboxUpdates.ExpungePolicy.KEPT_BACK,
        flagsOf);
  }

  /**
   * Tells what leaves sequence numbers as they are: those of the command are yet to be looked up.
   */
  void sendUpdatesWithoutExpunges() {
    sendUpdates(MailboxUpdates.ExpungePolicy.KEPT_BACK, UidSet.EMPTY);
  }

  /** Tells what happened if messages were expunged, and the command under way allows to say so. */
  void sendExpunges() {
    if (mayTellExpunges() && selection().hasPendingExpunges()) {
      sendUpdates();
    }
  }

  /** Tells what happened while no command is under way, as NOTIFY asks (RFC 5465 6.1). */
  void pushUpdates(MailboxUpdates.ExpungePolicy expunges) {
    if (state().selection().isEmpty() || selection().isGone()) {
      return;
    }
    MessageTable before = selection().told();
    sendUpdates(expunges, UidSet.EMPTY);
    if (!before.equals(selection().told())
        && state().hasEnabled(ImapExtension.CONDSTORE)
        && selection().hasPendingExpunges()) {
      sayHighestModseq();
    }
  }

  private boolean mayTellExpunges() {
    return state()
        .underWay()
        .filter(u -> u.expunges() == MailboxUpdates.ExpungePolicy.TOLD)
        .isPresent();
  }

  private void sendUpdates(MailboxUpdates.ExpungePolicy expunges, UidSet flagsOf) {
    Optional<NotifyState> notifications = state().notifications();
    if (state().selection().isEmpty()
        || notifications.filter(NotifyState::holdsUpdates).isPresent()) {
      return;
    }
    MessageTable known = selection().told();
    boolean withUid = state().underWay().map(ImapState.RunningCommand::byUid).orElse(false);
    boolean byVanished = state().hasEnabled(ImapExtension.QRESYNC) || state().isUidOnly();
    send(
        MailboxUpdates.of(
            selection(),
            new MailboxUpdates.UpdateOptions(
                expunges,
                withUid
                    || state().includesUidInUpdates()
                    || notifications.filter(NotifyState::reportsFlags).isPresent(),
                state().hasEnabled(ImapExtension.CONDSTORE),
                byVanished,
                state().isUidOnly(),
                notifications.map(NotifyState::reportsFlags).orElse(true)),
            flagsOf));
    notifications.ifPresent(wanted -> Notifier.fetchNewMessages(this, wanted, known));
  }

  /** Tells a part of what happened, which the client then knows. */
  void send(MailboxUpdates updates) {
    select(updates.after());
    if (updates.count() > MAX_EAGER_LINES) {
      emit(new ImapReply.Lines(updates.lines()));
    } else if (!updates.isEmpty()) {
      ByteString all = ByteString.emptyByteString();
      for (ByteString line : updates.lines()) {
        all = all.concat(line);
      }
      emit(new ImapReply.Text(all));
    }
  }

  /** The command under way is done: tells what happened meanwhile, and then so. */
  void ok(ImapResponseCode code, String text) {
    sendUpdates();
    okWithoutUpdates(code, text);
  }

  void ok(String text) {
    ok(ImapResponseCode.NONE, text);
  }

  /** The command under way is done; what happened in the mailbox is no matter any more. */
  void okWithoutUpdates(ImapResponseCode code, String text) {
    state(state().withBadCommands(0));
    end("OK", code, text);
  }

  /** The command under way is refused. */
  void no(ImapResponseCode code, String text) {
    sendUpdates();
    end("NO", code, text);
  }

  void no(Refusal refusal) {
    no(ImapResponseCode.of(refusal), refusal.getMessage());
  }

  /** The command under way is none, or does not fit here. */
  void bad(String text) {
    bad(ImapResponseCode.NONE, text);
  }

  void bad(ImapResponseCode code, String text) {
    end("BAD", code, text);
    countBad();
  }

  /** What came is not even a command. */
  void untaggedBad(String text) {
    send("* BAD " + ImapFormatter.responseText(text));
    countBad();
  }

  /** Says farewell and closes. */
  void bye(ImapResponseCode code, String text) {
    send("* BYE " + code + ImapFormatter.responseText(text));
    close();
  }

  /** Nothing more is said or heard. */
  void close() {
    emit(new ImapReply.Close());
    state(state().closing());
  }

  private void countBad() {
    state(state().withBadCommands(state().badCommands() + 1));
    if (state().badCommands() >= settings.maxBadCommands() && !state().isClosing()) {
      bye(ImapResponseCode.NONE, "Too many invalid commands");
    }
  }

  private void end(String condition, ImapResponseCode code, String text) {
    ImapState.RunningCommand underWay = state().underWay().orElseThrow();
    if (underWay.expunges() == MailboxUpdates.ExpungePolicy.KEPT_BACK
        && state().hasEnabled(ImapExtension.CONDSTORE)
        && state().selection().filter(SelectedMailbox::hasPendingExpunges).isPresent()) {
      // From the modseqs that it saw the client would conclude that it knows of the expunges
      // (RFC 7162 6).
      sayHighestModseq();
    }
    String tag = underWay.tag();
    send(tag + " " + condition + " " + code + ImapFormatter.responseText(text));
    state(state().withRunningCommand(Optional.empty()));
    Notifier.onCommandEnd(this, condition.equals("OK"));
    if (state().selection().isPresent() && selection().isGone()) {
      bye(ImapResponseCode.NONE, "The selected mailbox was deleted");
    }
  }
}
