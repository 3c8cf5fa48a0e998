package dev.staffetta.jmap;

import dev.staffetta.ports.Absence;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Deliveries;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Mails;
import dev.staffetta.ports.Notes;
import dev.staffetta.ports.Scripts;
import dev.staffetta.ports.Spool;
import dev.staffetta.smtp.DirectSubmission;
import org.apache.pekko.stream.Materializer;

/**
 * The ports that methods need.
 *
 * @param notes what clients have set that is no mail
 * @param materializer runs the streams of messages
 * @param recoveryEpoch names the last rollback of the store behind the ports; 0: there was none
 */
public record JmapPorts(
    Accounts accounts,
    Folders folders,
    Directory directory,
    Mailboxes mailboxes,
    Mails mails,
    Contents contents,
    Spool spool,
    Deliveries deliveries,
    DirectSubmission submission,
    Notes notes,
    Scripts scripts,
    Absence absence,
    Materializer materializer,
    long recoveryEpoch) {
  /** Ports over a store that was never rolled back. */
  public JmapPorts(
      Accounts accounts,
      Folders folders,
      Directory directory,
      Mailboxes mailboxes,
      Mails mails,
      Contents contents,
      Spool spool,
      Deliveries deliveries,
      DirectSubmission submission,
      Notes notes,
      Scripts scripts,
      Absence absence,
      Materializer materializer) {
    this(
        accounts,
        folders,
        directory,
        mailboxes,
        mails,
        contents,
        spool,
        deliveries,
        submission,
        notes,
        scripts,
        absence,
        materializer,
        0);
  }
}
