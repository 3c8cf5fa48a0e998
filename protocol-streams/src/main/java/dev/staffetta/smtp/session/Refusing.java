package dev.staffetta.smtp.session;

import dev.staffetta.config.SmtpSettings;
import dev.staffetta.smtp.framing.SmtpFrame;
import dev.staffetta.smtp.framing.SmtpMode;
import dev.staffetta.smtp.grammar.SmtpCommand;
import dev.staffetta.smtp.grammar.SmtpReply;
import java.time.Duration;

/**
 * Discards the rest of a rejected message. The rejection is sent at the end of the data, when the
 * client reads replies again.
 */
record Refusing(SmtpReply reply) implements Reading {

  /** Skips the octets of a BDAT, then refuses it. */
  static void skip(Turn turn, SmtpCommand.Bdat bdat, SmtpReply reply) {
    if (bdat.octets() == 0) {
      turn.say(reply);
    } else {
      turn.receive(new SmtpMode.Skipped(bdat.octets()));
      turn.read(new Refusing(reply));
    }
  }

  @Override
  public Duration timeout(SmtpSettings settings) {
    return settings.dataTimeout();
  }

  @Override
  public void on(Turn turn, SmtpFrame frame) {
    if (frame instanceof SmtpFrame.End) {
      turn.read(new ReadingCommand());
      turn.say(reply);
    }
  }
}
