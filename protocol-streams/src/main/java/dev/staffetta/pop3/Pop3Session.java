package dev.staffetta.pop3;

import dev.staffetta.config.Pop3Settings;
import dev.staffetta.pop3.Pop3State.Client;
import dev.staffetta.wire.Connection;
import dev.staffetta.wire.SessionInput;
import dev.staffetta.wire.TurnMachine;
import java.time.Instant;
import java.util.Optional;

/**
 * The POP3 session state machine (RFC 1939 3), and the entry point for its inputs.
 *
 * <p>A line goes to the current {@link Reading}, a command from there to {@link Commands}, and an
 * effect's result to the command that requested it.
 */
final class Pop3Session implements TurnMachine<Turn, Pop3State, Pop3Reply, Pop3Surroundings> {
  private final Pop3Settings settings;

  Pop3Session(Pop3Settings settings) {
    this.settings = settings;
  }

  /** The greeting has no timestamp in angle brackets, which would offer APOP (RFC 1939 7). */
  @Override
  public Turn greeting(Connection connection, Instant now) {
    Client client =
        new Client(connection, connection.tls(), 0, 0, now.plus(settings.loginTimeout()));
    Turn turn = turn(Pop3State.of(client), now);
    turn.ok("Staffetta POP3 server ready");
    return turn;
  }

  @Override
  public Turn turn(Pop3State state, Instant now) {
    return new Turn(state, settings, now);
  }

  @Override
  public boolean isOver(Pop3State state) {
    return state.reading() == Reading.OVER;
  }

  /** The client sent something. */
  static SessionInput<Turn> received(Pop3Frame frame) {
    return turn -> {
      boolean isLoggedIn = turn.state().maildrop().isPresent();
      if (!(frame instanceof Pop3Frame.Line line)) {
        if (!isLoggedIn) {
          turn.beginAnew(turn.client());
        }
        turn.bad("line longer than " + turn.settings().maxLineLength() + " octets");
      } else if (!isLoggedIn && turn.now().isAfter(turn.client().loginDeadline())) {
        turn.end(Optional.empty(), "no login in time");
      } else {
        turn.state().reading().on(turn, line.bytes());
      }
    };
  }

  /** RFC 1939 3: the connection is closed without a word, and nothing is removed. */
  static SessionInput<Turn> timedOut() {
    return turn -> turn.endUnasked("this takes too long");
  }

  /** The server stops. */
  static SessionInput<Turn> shutdown() {
    return turn -> turn.endUnasked("the server is shutting down");
  }
}
