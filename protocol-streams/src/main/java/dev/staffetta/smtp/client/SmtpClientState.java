package dev.staffetta.smtp.client;

/**
 * The complete state of an SMTP client session.
 *
 * @param reading what the server's next reply answers
 * @param offered in the last answer to EHLO
 * @param isTls whether TLS was started
 * @param isHandshaking whether nothing was heard yet since it was
 * @param needsReset whether a transaction of MAIL may be open at the server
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

  /** TLS starts; what was said in plain text counts no more (RFC 3207 4.2). */
  SmtpClientState startingTls() {
    return new SmtpClientState(reading, EhloExtensions.NONE, true, true, false);
  }

  /** Something was heard. */
  SmtpClientState withReplyReceived() {
    return isHandshaking ? new SmtpClientState(reading, offered, isTls, false, needsReset) : this;
  }
}
