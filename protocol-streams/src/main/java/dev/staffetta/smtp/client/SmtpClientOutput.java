package dev.staffetta.smtp.client;

/** An output of an SMTP client session to its connection. */
sealed interface SmtpClientOutput {
  /**
   * One or more commands, or the answer to a challenge, each with its CRLF.
   *
   * @param text of characters that are sent as UTF-8
   */
  record SendCommands(String text) implements SmtpClientOutput {
    /** Without what may be a password. */
    @Override
    public String toString() {
      return text.startsWith("AUTH ") ? "Say[AUTH]" : "Say[" + text + "]";
    }
  }

  /** The message as DATA wants it, its last line, a dot, included. */
  record DataContent(OutboundMessage mail) implements SmtpClientOutput {}

  /** The message's octets as they are: after BDAT. */
  record BdatContent(OutboundMessage mail) implements SmtpClientOutput {}

  /** From here on TLS. */
  record StartTls() implements SmtpClientOutput {}

  /** No more. */
  record Close() implements SmtpClientOutput {}
}
