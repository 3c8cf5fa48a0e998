package dev.staffetta.imap;

import dev.staffetta.ports.Accounts;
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
    QuotaAdministration quotaAdministration) {}
