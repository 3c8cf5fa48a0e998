package dev.staffetta.smtp.message;

import dev.staffetta.ports.Envelope;
import dev.staffetta.ports.Examiner;
import dev.staffetta.ports.Examiner.Judgement;
import dev.staffetta.ports.ReheadedMessage;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.smtp.grammar.SmtpReply;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.util.ByteString;

/**
 * Applies the result of the inbound checks to a complete message from another server, before
 * delivery.
 */
record JudgedMessage(Judgement judgement) {
  /** The envelope it goes on with. */
  Envelope envelope(Envelope envelope) {
    Envelope checked = envelope.with(judgement.dmarcFailure());
    return judgement.isJunk() ? checked.asJunkBut(judgement.wantedBy()) : checked;
  }

  /** The message with what was found at its top, behind Return-Path (RFC 5321 4.4). */
  SpooledMessage message(Envelope envelope, SpooledMessage message) {
    if (judgement.fields().isEmpty()) {
      return message;
    }
    ByteString returnPath =
        ByteString.fromString(OwnFields.returnPath(envelope.reversePath()), StandardCharsets.UTF_8);
    return new ReheadedMessage(
        message, message.content(), returnPath.concat(judgement.fields()), returnPath.size());
  }

  /** What the client of a message that is not taken is told. */
  static SmtpReply reply(Examiner.Refused refused) {
    return SmtpReply.of(
        refused.status().startsWith("4") ? 451 : 550, refused.status(), refused.text());
  }
}
