package dev.staffetta.smtp.session;

import dev.staffetta.config.SmtpSettings;
import dev.staffetta.smtp.framing.SmtpFrame;
import java.time.Duration;

/** Handles the next frame that the session expects from the client. */
sealed interface Reading
    permits ReadingCommand, SaslExchange, Receiving, Refusing, Ungreeted, Reading.Over {
  /** How long the client may be silent before it. */
  default Duration timeout(SmtpSettings settings) {
    return settings.commandTimeout();
  }

  /** Takes the frame, which is one that the framer can give by its mode. */
  void on(Turn turn, SmtpFrame frame);

  /** The farewell is said; nobody listens any more. */
  record Over() implements Reading {
    @Override
    public void on(Turn turn, SmtpFrame frame) {}
  }
}
