package dev.staffetta.smtp.client;

import dev.staffetta.smtp.client.Reading.End;
import dev.staffetta.wire.Connection;
import dev.staffetta.wire.SessionInput;
import dev.staffetta.wire.TurnMachine;
import java.time.Instant;
import java.util.Locale;

/**
 * The SMTP and LMTP client state machine, and the entry point for its inputs. A reply goes to the
 * current {@link Reading}. Whatever the server sends, each message gets outcomes for all its
 * recipients exactly once, and the session reports exactly once that it opened or failed to open.
 */
final class ClientSession
    implements TurnMachine<Turn, ClientState, ClientOutput, ClientSurroundings> {
  private final ClientRules rules;

  ClientSession(ClientRules rules) {
    this.rules = rules;
  }

  /** The server speaks first. */
  @Override
  public Turn greeting(Connection connection, Instant now) {
    return turn(ClientState.opening(connection.tls()), now);
  }

  @Override
  public Turn turn(ClientState state, Instant now) {
    return new Turn(state, rules, now);
  }

  /** A message that comes too late has its outcomes all the same. */
  @Override
  public boolean isOver(ClientState state) {
    return false;
  }

  /** The server said something. */
  static SessionInput<Turn> heard(Heard heard) {
    return turn -> {
      turn.state(turn.state().heard());
      if (heard instanceof ServerReply reply) {
        turn.state().reading().on(turn, reply);
      } else if (heard instanceof Heard.Garbled garbled) {
        turn.state().reading().end(turn, new End(garbled.why(), false, false));
      }
    };
  }

  /** The server speaks while a message is still being sent. */
  static SessionInput<Turn> interrupted(Heard heard) {
    return turn -> {
      if (heard instanceof ServerReply reply) {
        turn.state().reading().interrupted(turn, reply);
      } else if (heard instanceof Heard.Garbled garbled) {
        turn.state().reading().end(turn, new End(garbled.why(), false, true));
      }
    };
  }

  /** A message is to be sent. */
  static SessionInput<Turn> send(OutgoingMail mail) {
    return turn -> {
      if (turn.state().reading() instanceof Reading.Idle) {
        Mailing.begin(turn, mail);
      } else {
        turn.start(
            new ClientEffect.Finished(
                Outcomes.all(mail, "the connection is closed already"), false));
      }
    };
  }

  /** The content of the message could not be read here. */
  static SessionInput<Turn> unreadable(String why) {
    return turn -> turn.state().reading().unreadable(turn, why);
  }

  /** No more messages. */
  static SessionInput<Turn> quit() {
    return turn -> {
      Reading reading = turn.state().reading();
      if (reading instanceof Reading.Idle) {
        turn.quit();
      } else if (!(reading instanceof Reading.Quitting)) {
        reading.end(turn, new End("the connection was closed from this side", false, false));
      }
    };
  }

  /** The server said nothing for as long as it may. */
  static SessionInput<Turn> timedOut() {
    return turn -> {
      Reading reading = turn.state().reading();
      String limit = reading.timeout(turn.rules().settings()).toString().substring("PT".length());
      reading.outOfStep(
          turn, reading.awaited() + " did not come within " + limit.toLowerCase(Locale.ROOT));
    };
  }

  /**
   * The connection is gone.
   *
   * @param isInBody whether a message was being sent, and its end was not
   */
  static SessionInput<Turn> lost(String why, boolean isInBody) {
    return turn ->
        turn.state().reading().end(turn, new End(why, turn.state().isHandshaking(), isInBody));
  }

  /** TLS failed, and the connection with it. */
  static SessionInput<Turn> tlsFailed(String why) {
    return turn -> turn.state().reading().end(turn, new End(why, true, false));
  }
}
