package dev.staffetta.managesieve;

import dev.staffetta.config.ImapSettings;
import dev.staffetta.ports.SieveScripts;
import dev.staffetta.wire.Connection;
import dev.staffetta.wire.Outgoing;
import dev.staffetta.wire.SessionInput;
import dev.staffetta.wire.TurnMachine;
import java.time.Instant;
import java.util.Optional;

/**
 * The ManageSieve session state machine, and the entry point for its inputs.
 *
 * <p>A frame goes to the current {@link Reading}, a command from there to {@link Commands}, and an
 * effect's result to the command that requested it.
 */
final class ManageSieveSession implements TurnMachine<Turn, SessionState, Outgoing, Surroundings> {
  /** With the largest script and its name, however that is written. */
  static final int LONGEST_COMMAND = SieveScripts.MOST_OCTETS + 4096;

  private final ImapSettings settings;

  ManageSieveSession(ImapSettings settings) {
    this.settings = settings;
  }

  /** RFC 5804 1.7: a client learns first what the server can do. */
  @Override
  public Turn greeting(Connection connection, Instant now) {
    Turn turn = turn(SessionState.of(connection, now), now);
    Capabilities.say(turn, "Staffetta is ready");
    return turn;
  }

  @Override
  public Turn turn(SessionState state, Instant now) {
    return new Turn(state, settings, now);
  }

  @Override
  public boolean isOver(SessionState state) {
    return state.reading() == Reading.OVER;
  }

  /** The client sent something. */
  static SessionInput<Turn> received(CommandFrame frame) {
    return turn -> {
      SessionState state = turn.state();
      if (state.login().isEmpty()
          && turn.now().isAfter(state.since().plus(turn.settings().loginTimeout()))) {
        turn.bye("no login in time");
      } else if (frame instanceof CommandFrame.Whole whole) {
        state.reading().on(turn, whole.bytes());
      } else if (frame instanceof CommandFrame.TooLong) {
        turn.read(Reading.COMMAND);
        turn.no(
            Optional.of(Reply.Code.QUOTA_MAXSIZE),
            "a script may have up to " + SieveScripts.MOST_OCTETS + " octets");
      } else {
        turn.bye("that is too long to be waited for");
      }
    };
  }

  /** The client said nothing for too long. */
  static SessionInput<Turn> timedOut() {
    return turn -> turn.bye("nothing was heard for too long");
  }

  /** The server stops. */
  static SessionInput<Turn> shutdown() {
    return turn -> turn.bye("the server stops");
  }
}
