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
  /**
   * Handles a reply. By default it is unsolicited (the server is closing or out of sync) and ends
   * the connection.
   */
  default void on(SmtpClientStepBuilder step, ServerReply reply) {
    end(
        step,
        new CloseReason("unsolicited reply from the server: " + reply.remote(), false, false));
  }

  /** Handles a reply that arrives while a message is still being sent. */
  default void interrupted(SmtpClientStepBuilder step, ServerReply reply) {
    on(step, reply);
  }

  /** Ends the connection, and gives any operation in progress an outcome. */
  default void end(SmtpClientStepBuilder step, CloseReason end) {
    step.start(new SmtpClientEffect.Unusable());
    step.close();
  }

  /** Handles a timeout, or a reply that matches no command. */
  default void outOfSync(SmtpClientStepBuilder step, String reason) {
    end(step, new CloseReason(reason, false, false));
  }

  /** Handles a local failure to read the message being sent. */
  default void unreadable(SmtpClientStepBuilder step, String reason) {}

  /** How long to wait for the reply (RFC 5321 4.5.3.2). */
  default Duration timeout(RelayClientSettings settings) {
    return settings.hello();
  }

  /** Describes the awaited reply, for error messages. */
  default String awaited() {
    return "anything";
  }

  /**
   * Why a connection ended.
   *
   * @param isTls whether TLS failed
   * @param isInBody whether a message was only partly sent
   */
  record CloseReason(String why, boolean isTls, boolean isInBody) {}

  /** Expects no reply, and waits for a message to send. */
  record Idle() implements SmtpClientInputHandler {
    @Override
    public void outOfSync(SmtpClientStepBuilder step, String reason) {
      step.quit();
    }

    @Override
    public Duration timeout(RelayClientSettings settings) {
      return settings.idle();
    }
  }

  /** Expects the reply to QUIT. */
  record Quitting() implements SmtpClientInputHandler {
    @Override
    public Duration timeout(RelayClientSettings settings) {
      return settings.quit();
    }
  }

  /** Ignores all input, since the connection is closed. */
  record Closed() implements SmtpClientInputHandler {
    @Override
    public void end(SmtpClientStepBuilder step, CloseReason end) {}
  }
}
