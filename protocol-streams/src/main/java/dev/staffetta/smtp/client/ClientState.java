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
record ClientState(
    Reading reading, Extensions offered, boolean isTls, boolean isHandshaking, boolean needsReset) {
  static ClientState opening(boolean isTls) {
    return new ClientState(Opening.GREETING, Extensions.NONE, isTls, isTls, false);
  }

  ClientState with(Reading next) {
    return new ClientState(next, offered, isTls, isHandshaking, needsReset);
  }

  ClientState offering(Extensions extensions) {
    return new ClientState(reading, extensions, isTls, isHandshaking, needsReset);
  }

  ClientState needingReset(boolean needed) {
    return new ClientState(reading, offered, isTls, isHandshaking, needed);
  }

  /** TLS starts; what was said in plain text counts no more (RFC 3207 4.2). */
  ClientState startingTls() {
    return new ClientState(reading, Extensions.NONE, true, true, false);
  }

  /** Something was heard. */
  ClientState heard() {
    return isHandshaking ? new ClientState(reading, offered, isTls, false, needsReset) : this;
  }
}
