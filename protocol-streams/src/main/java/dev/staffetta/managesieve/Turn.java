package dev.staffetta.managesieve;

import dev.staffetta.config.ImapSettings;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Refusal;
import dev.staffetta.wire.Outgoing;
import dev.staffetta.wire.SessionTurn;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Collects the new state, replies and effects of a ManageSieve session while it handles one input.
 */
final class Turn extends SessionTurn<Turn, SessionState, Outgoing, Surroundings> {
  private final ImapSettings settings;

  Turn(SessionState state, ImapSettings settings, Instant now) {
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

  void say(ByteString bytes) {
    say(new Outgoing.Bytes(bytes));
  }

  void ok(String text) {
    say(Reply.ok(text));
  }

  void no(Optional<Reply.Code> code, String text) {
    say(Reply.no(code, text));
  }

  void no(Refusal refusal) {
    no(Reply.Code.of(refusal), refusal.getMessage());
  }

  /** Answers what is no command here; whoever sends too many of them is sent away. */
  void bad(String text) {
    state(state().withError());
    if (state().errors() >= settings.maxBadCommands()) {
      bye(text + "; too many errors");
    } else {
      no(Optional.empty(), text);
    }
  }

  /** What the client sends next. */
  void read(Reading next) {
    state(state().with(next));
  }

  /** Says farewell and closes. */
  void bye(String text) {
    say(Reply.bye(text));
    close();
  }

  /** Nothing more is said or heard. */
  void close() {
    say(new Outgoing.Close());
    read(Reading.OVER);
  }

  /** Commands may be as long as whoever is there may send them. */
  void limitCommands() {
    say(new Outgoing.SetMode(new CommandFramer.Limit(longestCommand())));
  }

  private int longestCommand() {
    return state().login().isPresent()
        ? ManageSieveSession.LONGEST_COMMAND
        : settings.maxCommandBeforeLoginInBytes();
  }
}
