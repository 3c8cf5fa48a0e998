package dev.staffetta.smtp.client;

import dev.staffetta.smtp.client.SmtpClientInputHandler.CloseReason;
import dev.staffetta.wire.ConnectionInfo;
import dev.staffetta.wire.SessionInput;
import dev.staffetta.wire.StepMachine;
import java.time.Instant;
import java.util.Locale;

/**
 * The SMTP and LMTP client state machine, and the entry point for its inputs. A reply goes to the
 * current {@link SmtpClientInputHandler}. Whatever the server sends, each message gets outcomes for
 * all its recipients exactly once, and the session reports exactly once that it opened or failed to
 * open.
 */
final class SmtpClientSession
    implements StepMachine<
        SmtpClientStepBuilder, SmtpClientState, SmtpClientOutput, SmtpClientEnvironment> {
  private final SmtpClientOptions rules;

  SmtpClientSession(SmtpClientOptions rules) {
    this.rules = rules;
  }

  /** The server speaks first. */
  @Override
  public SmtpClientStepBuilder greeting(ConnectionInfo connection, Instant now) {
    return newStep(SmtpClientState.opening(connection.tls()), now);
  }

  @Override
  public SmtpClientStepBuilder newStep(SmtpClientState state, Instant now) {
    return new SmtpClientStepBuilder(state, rules, now);
  }

  /** A message that comes too late has its outcomes all the same. */
  @Override
  public boolean isClosed(SmtpClientState state) {
    return false;
  }

  /** The server said something. */
  static SessionInput<SmtpClientStepBuilder> received(SmtpReplyFrame heard) {
    return turn -> {
      turn.state(turn.state().withReplyReceived());
      if (heard instanceof ServerReply reply) {
        turn.state().reading().on(turn, reply);
      } else if (heard instanceof SmtpReplyFrame.Garbled garbled) {
        turn.state().reading().end(turn, new CloseReason(garbled.why(), false, false));
      }
    };
  }

  /** The server speaks while a message is still being sent. */
  static SessionInput<SmtpClientStepBuilder> interrupted(SmtpReplyFrame heard) {
    return turn -> {
      if (heard instanceof ServerReply reply) {
        turn.state().reading().interrupted(turn, reply);
      } else if (heard instanceof SmtpReplyFrame.Garbled garbled) {
        turn.state().reading().end(turn, new CloseReason(garbled.why(), false, true));
      }
    };
  }

  /** A message is to be sent. */
  static SessionInput<SmtpClientStepBuilder> send(OutboundMessage mail) {
    return turn -> {
      if (turn.state().reading() instanceof SmtpClientInputHandler.Idle) {
        MailTransactionHandler.begin(turn, mail);
      } else {
        turn.start(
            new SmtpClientEffect.Finished(
                UnsentMessageOutcomes.all(mail, "the connection is closed already"), false));
      }
    };
  }

  /** The content of the message could not be read here. */
  static SessionInput<SmtpClientStepBuilder> unreadable(String why) {
    return turn -> turn.state().reading().unreadable(turn, why);
  }

  /** No more messages. */
  static SessionInput<SmtpClientStepBuilder> quit() {
    return turn -> {
      SmtpClientInputHandler reading = turn.state().reading();
      if (reading instanceof SmtpClientInputHandler.Idle) {
        turn.quit();
      } else if (!(reading instanceof SmtpClientInputHandler.Quitting)) {
        reading.end(turn, new CloseReason("the connection was closed locally", false, false));
      }
    };
  }

  /** The server said nothing for as long as it may. */
  static SessionInput<SmtpClientStepBuilder> timedOut() {
    return turn -> {
      SmtpClientInputHandler reading = turn.state().reading();
      String limit = reading.timeout(turn.rules().settings()).toString().substring("PT".length());
      reading.outOfSync(
          turn, reading.awaited() + " was not received within " + limit.toLowerCase(Locale.ROOT));
    };
  }

  /**
   * The connection is gone.
   *
   * @param isInBody whether a message was being sent, and its end was not
   */
  static SessionInput<SmtpClientStepBuilder> lost(String why, boolean isInBody) {
    return turn ->
        turn.state()
            .reading()
            .end(turn, new CloseReason(why, turn.state().isHandshaking(), isInBody));
  }

  /** TLS failed, and the connection with it. */
  static SessionInput<SmtpClientStepBuilder> tlsFailed(String why) {
    return turn -> turn.state().reading().end(turn, new CloseReason(why, true, false));
  }
}
