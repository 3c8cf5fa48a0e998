package dev.staffetta.imap;

import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.AuthorityGuard;
import dev.staffetta.ports.ChangeFeed;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.QuotaAdministration;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.Sharing;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.accountdata.AccountDataStore;

/** The ports that IMAP needs. */
public record ImapPorts(
    Accounts accounts,
    Folders folders,
    Sharing sharing,
    Quotas quotas,
    AccountDataStore accountData,
    Mailboxes mailboxes,
    EmailIndex mails,
    ContentStore contents,
    Spool spool,
    ChangeFeed changeFeed,
    QuotaAdministration quotaAdministration) {

  /** The ports for one connection, which work only while its login holds. */
  public ImapPorts guardedBy(AuthorityGuard guard) {
    return new ImapPorts(
        accounts,
        guard.bind(Folders.class, folders),
        guard.bind(Sharing.class, sharing),
        guard.bind(Quotas.class, quotas),
        guard.bind(AccountDataStore.class, accountData),
        guard.bind(Mailboxes.class, mailboxes),
        guard.bind(EmailIndex.class, mails),
        guard.bind(ContentStore.class, contents),
        spool,
        guard.bind(ChangeFeed.class, changeFeed),
        guard.bind(QuotaAdministration.class, quotaAdministration));
  }
}
