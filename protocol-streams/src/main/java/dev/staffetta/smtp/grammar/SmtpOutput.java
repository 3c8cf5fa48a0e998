package dev.staffetta.smtp.grammar;

import dev.staffetta.smtp.framing.SmtpFramingMode;
import dev.staffetta.wire.SessionOutput;

/** What the session hands to its connection, in order. */
public sealed interface SmtpOutput
    permits SmtpReply, SmtpOutput.Receive, SmtpOutput.StartTls, SmtpOutput.Close {

  /** As the connection understands it. */
  SessionOutput outgoing();

  /** The next octets are a message's. */
  record Receive(SmtpFramingMode mode) implements SmtpOutput {
    @Override
    public SessionOutput outgoing() {
      return new SessionOutput.SetMode(mode);
    }
  }

  /** TLS from here on (RFC 3207). */
  record StartTls() implements SmtpOutput {
    @Override
    public SessionOutput outgoing() {
      return new SessionOutput.StartTls();
    }
  }

  /** The session is over. */
  record Close() implements SmtpOutput {
    @Override
    public SessionOutput outgoing() {
      return new SessionOutput.Close();
    }
  }
}
