package dev.staffetta.jmap;

import dev.staffetta.jmap.account.SharedEmailIndex;
import dev.staffetta.jmap.account.SharedFolders;
import dev.staffetta.model.Access;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.SenderListStore;
import dev.staffetta.ports.Sharing;
import dev.staffetta.ports.SieveScriptStore;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.VacationSettingsStore;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.smtp.submission.DirectSubmission;
import org.apache.pekko.stream.Materializer;

/**
 * The ports that methods need.
 *
 * @param accountData what clients have set that is no mail
 * @param materializer runs the streams of messages
 * @param recoveryEpoch names the last rollback of the store behind the ports; 0: there was none
 */
public record JmapPorts(
    Accounts accounts,
    Folders folders,
    Directory directory,
    Mailboxes mailboxes,
    EmailIndex mails,
    ContentStore contents,
    Spool spool,
    DeliveryService deliveries,
    DirectSubmission submission,
    AccountDataStore accountData,
    SieveScriptStore scripts,
    VacationSettingsStore absence,
    SenderListStore senderLists,
    Sharing sharing,
    Materializer materializer,
    long recoveryEpoch) {
  /** Creates the ports for a store that was never rolled back. */
  public JmapPorts(
      Accounts accounts,
      Folders folders,
      Directory directory,
      Mailboxes mailboxes,
      EmailIndex mails,
      ContentStore contents,
      Spool spool,
      DeliveryService deliveries,
      DirectSubmission submission,
      AccountDataStore accountData,
      SieveScriptStore scripts,
      VacationSettingsStore absence,
      SenderListStore senderLists,
      Sharing sharing,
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
        accountData,
        scripts,
        absence,
        senderLists,
        sharing,
        materializer,
        0);
  }

  /**
   * Returns the ports for a user of an account, with mail and folders restricted to what is
   * granted.
   *
   * @param tracksShareWith see {@link SharedEmailIndex}
   */
  public JmapPorts limitedTo(Access access, boolean tracksShareWith) {
    if (access.isOwn() && !tracksShareWith) {
      return this;
    }
    return new JmapPorts(
        accounts,
        access.isOwn() ? folders : new SharedFolders(folders, accountData, sharing, access.user()),
        directory,
        mailboxes,
        new SharedEmailIndex(mails, accountData, sharing, access.user(), tracksShareWith),
        contents,
        spool,
        deliveries,
        submission,
        accountData,
        scripts,
        absence,
        senderLists,
        sharing,
        materializer,
        recoveryEpoch);
  }

  /** The same ports with other views of the folders and the emails. */
  public JmapPorts withViews(Folders visibleFolders, EmailIndex visibleMails) {
    return new JmapPorts(
        accounts,
        visibleFolders,
        directory,
        mailboxes,
        visibleMails,
        contents,
        spool,
        deliveries,
        submission,
        accountData,
        scripts,
        absence,
        senderLists,
        sharing,
        materializer,
        recoveryEpoch);
  }
}
