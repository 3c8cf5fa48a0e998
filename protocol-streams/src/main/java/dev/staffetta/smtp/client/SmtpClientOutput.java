package dev.staffetta.smtp.client;

/** An output of an SMTP client session to its connection. */
sealed interface SmtpClientOutput {
  /**
   * Sends one or more commands, or the response to a challenge, each with its CRLF.
   *
   * @param text sent as UTF-8
   */
  record SendCommands(String text) implements SmtpClientOutput {
    /** Omits the text, which may contain a password. */
    @Override
    public String toString() {
      return "SendCommands[" + text.length() + " characters]";
    }
  }

  /** Sends the message after DATA, dot-stuffed and with the terminating dot. */
  record DataContent(OutboundMessage mail) implements SmtpClientOutput {}

  /** Sends the message after BDAT, without dot-stuffing. */
  record BdatContent(OutboundMessage mail) implements SmtpClientOutput {}

  /** Starts the TLS handshake. */
  record StartTls() implements SmtpClientOutput {}

  /** Closes the connection. */
  record Close() implements SmtpClientOutput {}
}
