package dev.staffetta.smtp;

import dev.staffetta.config.SmtpSettings;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DkimSigningService;
import dev.staffetta.ports.InboundChecker;
import dev.staffetta.ports.SendAs;
import dev.staffetta.ports.Spool;
import java.util.Optional;

/**
 * The dependencies shared by all SMTP sessions of a listener.
 *
 * @param hostName this server's name in greetings and trace fields
 * @param signatures of the mail of those who submit it
 * @param directory asked for the first local domain, and for the aliases of those who submit mail
 * @param examiner of mail from other servers; empty: it is taken as it is
 */
public record SmtpService(
    SmtpRole role,
    String hostName,
    SmtpSettings settings,
    Accounts accounts,
    DeliveryService deliveries,
    Spool spool,
    Directory directory,
    DkimSigningService signatures,
    Optional<InboundChecker> examiner,
    SendAs sendAs) {
  /** One whose users send only as themselves. */
  public SmtpService(
      SmtpRole role,
      String hostName,
      SmtpSettings settings,
      Accounts accounts,
      DeliveryService deliveries,
      Spool spool,
      Directory directory,
      DkimSigningService signatures,
      Optional<InboundChecker> examiner) {
    this(
        role,
        hostName,
        settings,
        accounts,
        deliveries,
        spool,
        directory,
        signatures,
        examiner,
        SendAs.NONE);
  }
}
