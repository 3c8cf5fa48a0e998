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
  /** How long the client may be silent before it. */
  default Duration timeout(SmtpSettings settings) {
    return settings.commandTimeout();
  }

  /** Takes the frame, which is one that the framer can give by its mode. */
  void on(SmtpStepBuilder turn, SmtpFrame frame);

  /** The farewell is said; nobody listens any more. */
  record Closed() implements SmtpInputHandler {
    @Override
    public void on(SmtpStepBuilder turn, SmtpFrame frame) {}
  }
}
