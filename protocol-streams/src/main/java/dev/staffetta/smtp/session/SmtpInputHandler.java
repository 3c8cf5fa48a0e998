package dev.staffetta.smtp.session;

import dev.staffetta.config.SmtpSettings;
import dev.staffetta.smtp.framing.SmtpFrame;
import java.time.Duration;

/** Handles the next frame that the session expects from the client. */
sealed interface SmtpInputHandler
    permits SmtpCommandLineHandler,
        SaslExchange,
        MessageDataHandler,
        RejectedDataHandler,
        GreetingDelayHandler,
        SmtpInputHandler.Closed {
  /** How long to wait for the next frame. */
  default Duration timeout(SmtpSettings settings) {
    return settings.commandTimeout();
  }

  /** Handles a frame of a kind that the framer's current mode produces. */
  void on(SmtpStepBuilder step, SmtpFrame frame);

  /** Ignores all input after the final reply. */
  record Closed() implements SmtpInputHandler {
    @Override
    public void on(SmtpStepBuilder step, SmtpFrame frame) {}
  }
}
