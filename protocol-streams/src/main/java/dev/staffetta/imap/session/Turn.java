package dev.staffetta.imap.session;

import dev.staffetta.config.ImapSettings;
import dev.staffetta.imap.framing.ImapMode;
import dev.staffetta.imap.reply.ImapText;
import dev.staffetta.imap.reply.Reply;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Refusal;
import dev.staffetta.ports.UidSet;
import dev.staffetta.wire.Asked.Then;
import dev.staffetta.wire.Login;
import dev.staffetta.wire.SessionTurn;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/** Builds the step that an IMAP session takes in response to one input. */
public final class Turn extends SessionTurn<Turn, ImapState, Reply, Surroundings> {
  /** Up to so many update lines are made at once, more only as the client takes them. */
  private static final int FEW_LINES = 64;

  private final ImapSettings settings;

  Turn(ImapState state, ImapSettings settings, Instant now) {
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
  void logIn(Login login) {
    state(state().with(login));
    readLines();
  }

  /** The client acts for nobody; what it said since the login counts no more (RFC 8437 4.1). */
  void logOut() {
    state().login().ifPresent(login -> start(login.ended()));
    if (state().isCompressed()) {
      say(new Reply.Compress(false));
    }
    state(state().loggedOut(now()));
    readLines();
  }

  /** The selected mailbox. */
  Selection selection() {
    return state().selection().orElseThrow();
  }

  void select(Selection selection) {
    state(state().withSelection(Optional.of(selection)));
  }

  /** Changes what is known of the selected mailbox; false: the subscription is an earlier one. */
  boolean follow(long subscription, UnaryOperator<Selection> change) {
    Optional<Selection> selection =
        state().selection().filter(s -> s.subscription() == subscription);
    selection.map(change).ifPresent(this::select);
    return selection.isPresent();
  }

  /** No mailbox is selected any more. */
  void unselect() {
    state().selection().ifPresent(selection -> start(new Effect.CloseMailbox(selection.open())));
    state(state().withSelection(Optional.empty()));
  }

  /**
   * The client makes use of an extension, which stays enabled. Who has a mailbox selected is told
   * from where on it hears of modseqs (RFC 7162 3.1.2.1).
   */
  void enable(Extension extension) {
    Set<Extension> enabled = EnumSet.of(extension);
    enabled.addAll(state().enabled());
    if (extension == Extension.QRESYNC) {
      enabled.add(Extension.CONDSTORE);
    }
    boolean knewModseqs = state().hasEnabled(Extension.CONDSTORE);
    state(state().withEnabled(enabled));
    if (state().selection().isEmpty()) {
      return;
    }
    if (!knewModseqs && state().hasEnabled(Extension.CONDSTORE)) {
      sayHighestModseq();
    }
    if (state().isRev2()) {
      select(selection().withoutRecent());
    }
  }

  /** A mailbox's name as the client reads it. */
  String mailbox(String name) {
    return ImapText.mailbox(name, state().names());
  }

  private void sayHighestModseq() {
    say("* OK [HIGHESTMODSEQ " + selection().toldUpTo() + "] All changes up to it were told");
  }

  /** For the reply to a command that expunged something (RFC 7162 3.2.7). */
  ResponseCode highestModseq() {
    return state().hasEnabled(Extension.CONDSTORE)
        ? new ResponseCode("HIGHESTMODSEQ " + selection().current().highestModseq())
        : ResponseCode.NONE;
  }

  /** What the next frame will be. */
  void read(Reading reading) {
    state(state().with(reading));
  }

  boolean isLoginOverdue() {
    return !state().isAuthenticated()
        && now().isAfter(state().since().plus(settings.loginTimeout()));
  }

  /** What comes next is lines, as long as whoever is there may send them. */
  void readLines() {
    say(
        new Reply.Mode(
            new ImapMode.Lines(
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
  void say(String line) {
    say(Reply.Text.line(line));
  }

  /** Asks a port and goes on with its answer; when there is none, the command ends with NO. */
  <A> void ask(Effect<A> effect, Then<Turn, A> then) {
    ask(effect, then, Turn::no);
  }

  /**
   * Goes on once the session knows the selected mailbox as it was at a modseq, so that what its own
   * command did is told before the tagged reply.
   */
  void afterViewAt(long modseq, Consumer<Turn> then) {
    Selection selection = selection();
    if (selection.isGone() || selection.current().highestModseq() >= modseq) {
      then.accept(this);
      return;
    }
    ask(
        new Effect.AwaitView(selection.subscription(), modseq),
        (turn, stands) -> {
          turn.select(turn.selection().stands(stands));
          then.accept(turn);
        });
  }

  /**
   * Goes on once the session knows all that the selected mailbox has acknowledged to anybody: who
   * asks for news (NOOP), or for what the session knows, must not miss what another session was
   * told is done. When the mailbox cannot say, the command ends with NO, since its answer might not
   * be true any more. The client is not told of it yet.
   */
  void whenSure(Consumer<Turn> then) {
    if (state().selection().isEmpty() || selection().isGone()) {
      then.accept(this);
      return;
    }
    ask(
        new Effect.HighestModseq(selection().id()),
        (turn, modseq) ->
            turn.afterViewAt(
                modseq,
                sure -> {
                  if (sure.selection().isGone()
                      || sure.selection().current().highestModseq() >= modseq) {
                    then.accept(sure);
                  } else {
                    sure.no(ResponseCode.UNAVAILABLE, "The mailbox moves, try again later");
                  }
                }),
        (turn, refusal) -> {
          if (refusal.code() == Refusal.Code.NONEXISTENT) {
            // Just deleted, which the session has not heard yet.
            turn.select(turn.selection().gone());
            then.accept(turn);
          } else {
            turn.no(refusal);
          }
        });
  }

  /** Tells what happened in the selected mailbox, as far as the command under way allows. */
  void tell() {
    tell(UidSet.EMPTY);
  }

  /**
   * The same, and the flags of some messages in any case.
   *
   * @param flagsOf UIDs
   */
  void tell(UidSet flagsOf) {
    tell(mayTellExpunges() ? Updates.Expunges.TOLD : Updates.Expunges.KEPT_BACK, flagsOf);
  }

  /**
   * Tells what leaves sequence numbers as they are: those of the command are yet to be looked up.
   */
  void tellKeepingNumbers() {
    tell(Updates.Expunges.KEPT_BACK, UidSet.EMPTY);
  }

  /** Tells what happened if messages were expunged, and the command under way allows to say so. */
  void tellExpunges() {
    if (mayTellExpunges() && selection().owesExpunges()) {
      tell();
    }
  }

  private boolean mayTellExpunges() {
    return state().underWay().filter(u -> u.expunges() == Updates.Expunges.TOLD).isPresent();
  }

  private void tell(Updates.Expunges expunges, UidSet flagsOf) {
    if (state().selection().isEmpty()) {
      return;
    }
    boolean withUid = state().underWay().map(ImapState.UnderWay::byUid).orElse(false);
    boolean byVanished = state().hasEnabled(Extension.QRESYNC);
    say(
        Updates.of(
            selection(),
            new Updates.Manner(
                expunges,
                withUid || state().namesUidUnasked(),
                state().hasEnabled(Extension.CONDSTORE),
                byVanished),
            flagsOf));
  }

  /** Tells a part of what happened, which the client then knows. */
  void say(Updates updates) {
    select(updates.after());
    if (updates.count() > FEW_LINES) {
      say(new Reply.Lines(updates.lines()));
    } else if (!updates.isEmpty()) {
      ByteString all = ByteString.emptyByteString();
      for (ByteString line : updates.lines()) {
        all = all.concat(line);
      }
      say(new Reply.Text(all));
    }
  }

  /** The command under way is done: tells what happened meanwhile, and then so. */
  void ok(ResponseCode code, String text) {
    tell();
    quietOk(code, text);
  }

  void ok(String text) {
    ok(ResponseCode.NONE, text);
  }

  /** The command under way is done; what happened in the mailbox is no matter any more. */
  void quietOk(ResponseCode code, String text) {
    state(state().withBadCommands(0));
    end("OK", code, text);
  }

  /** The command under way is refused. */
  void no(ResponseCode code, String text) {
    tell();
    end("NO", code, text);
  }

  void no(Refusal refusal) {
    no(ResponseCode.of(refusal), refusal.getMessage());
  }

  /** The command under way is none, or does not fit here. */
  void bad(String text) {
    bad(ResponseCode.NONE, text);
  }

  void bad(ResponseCode code, String text) {
    end("BAD", code, text);
    countBad();
  }

  /** What came is not even a command. */
  void untaggedBad(String text) {
    say("* BAD " + ImapText.forPeople(text));
    countBad();
  }

  /** Says farewell and closes. */
  void bye(ResponseCode code, String text) {
    say("* BYE " + code + ImapText.forPeople(text));
    close();
  }

  /** Nothing more is said or heard. */
  void close() {
    say(new Reply.Close());
    state(state().closing());
  }

  private void countBad() {
    state(state().withBadCommands(state().badCommands() + 1));
    if (state().badCommands() >= settings.maxBadCommands() && !state().isClosing()) {
      bye(ResponseCode.NONE, "Too many commands that are none");
    }
  }

  private void end(String condition, ResponseCode code, String text) {
    ImapState.UnderWay underWay = state().underWay().orElseThrow();
    if (underWay.expunges() == Updates.Expunges.KEPT_BACK
        && state().hasEnabled(Extension.CONDSTORE)
        && state().selection().filter(Selection::owesExpunges).isPresent()) {
      // From the modseqs that it saw the client would conclude that it knows of the expunges
      // (RFC 7162 6).
      sayHighestModseq();
    }
    String tag = underWay.tag();
    say(tag + " " + condition + " " + code + ImapText.forPeople(text));
    state(state().withUnderWay(Optional.empty()));
    if (state().selection().isPresent() && selection().isGone()) {
      bye(ResponseCode.NONE, "The selected mailbox was deleted");
    }
  }
}
