package dev.staffetta.imap.session;

import dev.staffetta.config.ImapSettings;
import dev.staffetta.imap.framing.ImapFrame;
import dev.staffetta.imap.reply.Reply;
import dev.staffetta.imap.reply.ResponseCode;
import dev.staffetta.wire.Connection;
import dev.staffetta.wire.SessionInput;
import dev.staffetta.wire.TurnMachine;
import java.time.Instant;

/**
 * The IMAP session (RFC 3501 3): the entry point for all inputs.
 *
 * <p>A frame goes to the session's current {@link Reading}, and a complete command from there to
 * {@link Commands}. The result of an effect goes to the command that requested it. A change in the
 * selected mailbox is an {@link Input}.
 */
public final class ImapSession implements TurnMachine<Turn, ImapState, Reply, Surroundings> {
  private final ImapSettings settings;

  public ImapSession(ImapSettings settings) {
    this.settings = settings;
  }

  @Override
  public Turn greeting(Connection connection, Instant now) {
    Turn turn = turn(ImapState.of(connection, now), now);
    turn.say("* OK [CAPABILITY " + Capabilities.inGreeting(turn.state()) + "] Staffetta is ready");
    return turn;
  }

  @Override
  public Turn turn(ImapState state, Instant now) {
    return new Turn(state, settings, now);
  }

  @Override
  public boolean isOver(ImapState state) {
    return state.isClosing();
  }

  /** The client sent something. */
  public static SessionInput<Turn> received(ImapFrame frame) {
    return turn -> {
      if (turn.isLoginOverdue()) {
        turn.bye(ResponseCode.NONE, "Logging in took too long");
      } else {
        turn.state().reading().on(turn, frame);
      }
    };
  }

  /** The client said nothing for too long. */
  public static SessionInput<Turn> timedOut() {
    return turn -> turn.bye(ResponseCode.NONE, "Nothing was heard for too long");
  }

  /** The server stops. */
  public static SessionInput<Turn> shutdown() {
    return turn -> turn.bye(ResponseCode.UNAVAILABLE, "The server stops");
  }
}
