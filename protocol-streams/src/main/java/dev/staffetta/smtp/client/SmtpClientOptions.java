package dev.staffetta.smtp.client;

import dev.staffetta.config.RelayClientSettings;

/**
 * The fixed parameters of an SMTP client session.
 *
 * @param ownName the host name sent in EHLO
 */
record SmtpClientOptions(String ownName, NextHop hop, RelayClientSettings settings) {
  boolean isLmtp() {
    return hop.dialect() == NextHop.TransferProtocol.LMTP;
  }
}
