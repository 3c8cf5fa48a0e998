package dev.staffetta.store.jobs;

import java.util.Arrays;
import java.util.Optional;

/** The background jobs. A name is stored and used by operators, so it never changes. */
public enum Job {
  ACCOUNT_TIMERS("account-timers", "Snoozed mail, auto-replies, quota warnings and other timers"),
  AUDIT_EXPIRY("audit-expiry", "Deletes old records of the audit log"),
  BACKUP("backup", "Starts scheduled backups"),
  CERTIFICATES("certificates", "Orders and renews ACME certificates"),
  COMPACTION("compaction", "Frees the space of deleted messages in volumes"),
  CONTENT_SWEEP("content-sweep", "Deletes message bodies that nothing refers to"),
  CONTINUOUS_BACKUP("continuous-backup", "Ships the changes to the backup destination"),
  DIRECTORY_INDEX("directory-index", "Builds the listings of domains after an upgrade or restore"),
  DKIM_ROTATION("dkim-rotation", "Rotates DKIM keys"),
  DMARC_REPORTS("dmarc-reports", "Sends DMARC reports"),
  DNS_CHECK("dns-check", "Checks the DNS records of the domains"),
  DOMAIN_WITNESSES("domain-witnesses", "Records the domains in the spare partitions"),
  EMAIL_INDEX_SWEEP("email-index-sweep", "Deletes JMAP's records of messages removed long ago"),
  ERASURE("erasure", "Finishes the erasure of removed domains and purged accounts"),
  EXPIRY("expiry", "Erases deleted mail and removed accounts, and empties Trash and Junk"),
  FILE_ERASURE("file-erasure", "Removes purged data from the journal and from all files"),
  GROUPWARE("groupware", "Sends invitations, and maintains calendars and address books"),
  MIGRATION("migration", "Imports accounts from old servers"),
  PASSWORD_REHASH("password-rehash", "Strengthens imported password hashes"),
  POINT_REPAIR("point-repair", "Repairs what a promotion or a restore to a point has cut in half"),
  PUSH("push", "Sends web push notifications"),
  QUARANTINE_EXPIRY(
      "quarantine-expiry", "Sends notices of quarantined messages, and deletes expired ones"),
  QUEUE_METRICS("queue-metrics", "Measures the relay queue for the metrics"),
  QUEUE_WAKEUP("queue-wakeup", "Starts idle relay queues after a restart or failover"),
  RECALL("recall", "Finds, removes and puts back the messages that administrators recall"),
  RESCUE("rescue", "Saves and imports the mail that an old primary had not shipped"),
  SCRUB("scrub", "Verifies the replicas on a schedule"),
  SEARCH_INDEX("search-index", "Builds the full-text index"),
  SENDER_HOLDS("sender-holds", "Parks and releases the mail of held senders, and sends notices"),
  SENDING_ADDRESS_CHECK("sending-address-check", "Checks the sending addresses in blocklists"),
  SPAM_TRAINING("spam-training", "Learns from users' reports, and builds the spam models"),
  SPLIT_CLEANUP("split-cleanup", "Deletes what a split has moved to another partition"),
  SRS_EXPIRY("srs-expiry", "Deletes the stored senders of forwarded mail"),
  STATISTICS_EXPIRY("statistics-expiry", "Deletes old deliverability statistics"),
  SUBMISSIONS("submissions", "Sends all mail from webmail, and scheduled messages"),
  TLS_REPORTS("tls-reports", "Sends TLS reports"),
  WEBHOOKS("webhooks", "Delivers events to webhooks");

  private final String key;
  private final String description;

  Job(String key, String description) {
    this.key = key;
    this.description = description;
  }

  public static Optional<Job> named(String key) {
    return Arrays.stream(values()).filter(job -> job.key.equals(key)).findFirst();
  }

  /** The name that operators use. */
  public String key() {
    return key;
  }

  public String description() {
    return description;
  }

  @Override
  public String toString() {
    return key;
  }
}
