package dev.staffetta.smtp.session;

import dev.staffetta.config.SmtpSettings;
import dev.staffetta.smtp.SmtpRole;

/**
 * The fixed parameters shared by all sessions of a listener.
 *
 * @param hostName this server's name in greetings and trace fields
 * @param relays whether mail for other servers has a way there
 * @param isJudging whether clients are let wait by how they behave
 */
record SmtpListenerOptions(
    SmtpRole role, String hostName, SmtpSettings settings, boolean relays, boolean isJudging) {
  /** Where clients are not judged. */
  SmtpListenerOptions(SmtpRole role, String hostName, SmtpSettings settings, boolean relays) {
    this(role, hostName, settings, relays, false);
  }

  boolean isLmtp() {
    return role == SmtpRole.LMTP;
  }
}
