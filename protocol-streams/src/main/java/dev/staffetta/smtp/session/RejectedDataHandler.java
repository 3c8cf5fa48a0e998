package dev.staffetta.smtp.session;

import dev.staffetta.config.SmtpSettings;
import dev.staffetta.smtp.framing.SmtpFrame;
import dev.staffetta.smtp.framing.SmtpFramingMode;
import dev.staffetta.smtp.grammar.SmtpCommand;
import dev.staffetta.smtp.grammar.SmtpReply;
import java.time.Duration;
import java.util.Collections;

/**
 * Discards the rest of a rejected message. The rejection is sent at the end of the data, when the
 * client reads replies again.
 *
 * @param times how often the reply is sent: in LMTP, once for each recipient
 */
record RejectedDataHandler(SmtpReply reply, int times) implements SmtpInputHandler {

  /** Skips the octets of a BDAT, then refuses it. */
  static void skip(SmtpStepBuilder step, SmtpCommand.Bdat bdat, SmtpReply reply) {
    if (bdat.octets() == 0) {
      step.emit(reply);
    } else {
      step.receive(new SmtpFramingMode.SkippedBdatChunk(bdat.octets()));
      step.expect(new RejectedDataHandler(reply, 1));
    }
  }

  @Override
  public Duration timeout(SmtpSettings settings) {
    return settings.dataTimeout();
  }

  @Override
  public void on(SmtpStepBuilder step, SmtpFrame frame) {
    if (frame instanceof SmtpFrame.End) {
      step.expect(new SmtpCommandLineHandler());
      Collections.nCopies(times, reply).forEach(step::emit);
    }
  }
}
