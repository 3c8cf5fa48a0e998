package dev.staffetta.smtp.client;

import dev.staffetta.config.RelayClientSettings;

/**
 * The fixed parameters of an SMTP client session.
 *
 * @param ownName for EHLO
 */
record ClientRules(String ownName, Hop hop, RelayClientSettings settings) {
  boolean isLmtp() {
    return hop.dialect() == Hop.Dialect.LMTP;
  }
}
