package dev.staffetta.smtp.client;

import dev.staffetta.config.RelayClientSettings;
import java.time.Duration;

/** Handles the reply that the session expects next from the server, or its absence. */
sealed interface SmtpClientInputHandler
    permits SmtpHandshakeHandler,
        SmtpClientInputHandler.Idle,
        MailTransactionHandler,
        SmtpClientInputHandler.Quitting,
        SmtpClientInputHandler.Closed {
  /** Takes the reply; here it was not asked for: it says that it closes, or has lost count. */
  default void on(SmtpClientStepBuilder turn, ServerReply reply) {
    end(
        turn,
        new CloseReason("unsolicited reply from the server: " + reply.remote(), false, false));
  }

  /** The server speaks while a message is still being sent. */
  default void interrupted(SmtpClientStepBuilder turn, ServerReply reply) {
    on(turn, reply);
  }

  /** The connection is of no use any more: whatever was under way has an outcome. */
  default void end(SmtpClientStepBuilder turn, CloseReason end) {
    turn.start(new SmtpClientEffect.Unusable());
    turn.close();
  }

  /** No reply came in time, or one that answers nothing that was asked. */
  default void outOfSync(SmtpClientStepBuilder turn, String why) {
    end(turn, new CloseReason(why, false, false));
  }

  /** The message that is being sent cannot be read here. */
  default void unreadable(SmtpClientStepBuilder turn, String why) {}

  /** How long the server may be silent (RFC 5321 4.5.3.2). */
  default Duration timeout(RelayClientSettings settings) {
    return settings.hello();
  }

  /** What the server has not answered, for people. */
  default String awaited() {
    return "anything";
  }

  /**
   * Why a connection is of no use any more.
   *
   * @param isTls whether TLS failed
   * @param isInBody whether a message was being sent, and its end was not
   */
  record CloseReason(String why, boolean isTls, boolean isInBody) {}

  /** None: a message to send is awaited. */
  record Idle() implements SmtpClientInputHandler {
    @Override
    public void outOfSync(SmtpClientStepBuilder turn, String why) {
      turn.quit();
    }

    @Override
    public Duration timeout(RelayClientSettings settings) {
      return settings.idle();
    }
  }

  /** The answer to QUIT. */
  record Quitting() implements SmtpClientInputHandler {
    @Override
    public Duration timeout(RelayClientSettings settings) {
      return settings.quit();
    }
  }

  /** Whatever it is, nobody listens any more. */
  record Closed() implements SmtpClientInputHandler {
    @Override
    public void end(SmtpClientStepBuilder turn, CloseReason end) {}
  }
}
