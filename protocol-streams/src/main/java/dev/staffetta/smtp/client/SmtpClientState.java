package dev.staffetta.smtp.client;

/**
 * The complete state of an SMTP client session.
 *
 * @param reading handles the server's next reply
 * @param offered the extensions in the last reply to EHLO
 * @param isTls whether TLS was started
 * @param isHandshaking whether no reply has arrived since TLS was started
 * @param needsReset whether a mail transaction may be open at the server
 */
record SmtpClientState(
    SmtpClientInputHandler reading,
    EhloExtensions offered,
    boolean isTls,
    boolean isHandshaking,
    boolean needsReset) {
  static SmtpClientState opening(boolean isTls) {
    return new SmtpClientState(
        SmtpHandshakeHandler.GREETING, EhloExtensions.NONE, isTls, isTls, false);
  }

  SmtpClientState with(SmtpClientInputHandler next) {
    return new SmtpClientState(next, offered, isTls, isHandshaking, needsReset);
  }

  SmtpClientState offering(EhloExtensions extensions) {
    return new SmtpClientState(reading, extensions, isTls, isHandshaking, needsReset);
  }

  SmtpClientState needingReset(boolean needed) {
    return new SmtpClientState(reading, offered, isTls, isHandshaking, needed);
  }

  /**
   * Returns the state after STARTTLS, which discards what was learned in plain text (RFC 3207 4.2).
   */
  SmtpClientState startingTls() {
    return new SmtpClientState(reading, EhloExtensions.NONE, true, true, false);
  }

  /** Returns the state after a reply, which shows that any TLS handshake has completed. */
  SmtpClientState withReplyReceived() {
    return isHandshaking ? new SmtpClientState(reading, offered, isTls, false, needsReset) : this;
  }
}
