package dev.staffetta.sharding;

import java.util.Arrays;

/**
 * What a node of an earlier release could not read or run, with the level that introduced it. A
 * node advertises {@link #highestLevel} as its {@code pekko.cluster.app-version}, and {@link
 * RollingUpgradeGate} opens a feature once every node has its level.
 *
 * <p>A released level never changes. Level 2 is release 6960ab24, level 4 is 0.2.0, level 5 is
 * 0.3.0, and level 6 is 0.4.0. From level 6 on, a feature also waits until the upgrade is
 * finalized, and has a description.
 */
public enum Feature {
  ACCOUNT_KEYS(4),
  ADMIN_RECORDS(4),
  ALIAS_DOMAINS(4),
  ALIAS_INDEX(4),
  BACKUP(4),
  CHANGE_FEED(4),
  DISTRIBUTION_LISTS(4),
  DKIM_ROTATION(4),
  DMARC_REPORT_LISTING(4),
  DOMAIN_CERTIFICATES(4),
  DOMAIN_INDEX(4),
  DOMAIN_SETTINGS(4),
  EXTRA_MAILBOX_ROLES(4),
  IMPORT(4),
  OPENID_PROVIDERS(4),
  PARTITION_SPLITS(4),
  QUOTA_WARNINGS(4),
  SENDER_LISTS(4),
  SHARING(4),
  STORE_FORMAT_2(4),
  SUSPENSION(4),
  UNDELETE(4),

  /** Sieve scripts may require mboxmetadata, servermetadata, fcc and the extensions of Fastmail. */
  SIEVE_METADATA(5),

  /** An older node would not enforce the limits of a plan. */
  PLANS(5),

  /** Nodes store their traffic of the last day. */
  TRAFFIC_HISTORY(5),

  /** A restore gives an account its app passwords and TOTP back. */
  LOGIN_RESTORE(5),
  /** The outcome of each domain's DNS check is stored. */
  DNS_STATUS(5),

  /** Each node saves its share of a backup. */
  DISTRIBUTED_BACKUP(5),

  /** Migration jobs and SCIM; an older node would not move their keys in a split. */
  PROVISIONING(5),
  /** Nodes search, sort and list for the sessions of nodes without a replica. */
  REPLICA_QUERIES(5),

  /** The named senders of lists follow renames and removals. */
  LIST_SENDER_INDEX(5),

  /** Status reports omit the partitions of which a node has nothing. */
  SPARSE_REPORTS(5),

  /** Domains have a name, a colour and a logo; an older node would lose a logo in a split. */
  BRANDING(5),
  /** Administrators can view a user's webmail. */
  SUPPORT_ACCESS(5),
  /** Import records count against the quota; an older node would not refund them. */
  IMPORT_RECORD_QUOTA(5),

  /** Display names, password links, and the queries that summarize many accounts at once. */
  ACCOUNT_PROFILES(5),

  /** Address books and calendars; an older node would not move them in a split, or erase them. */
  GROUPWARE(5),
  /** Abuse detection, held senders, address pools, feedback reports and webhooks. */
  SENDER_REPUTATION(5),

  /** An older node would not move the index's keys in a split, or erase them. */
  STORED_EMAIL_INDEX(6, "A stored JMAP index, so that webmail opens large accounts at once"),

  /**
   * The previous release cannot open its tables. Ask {@code StoreIdentity.isFinalized}, not the
   * gate.
   */
  SYSTEM_LEVELDB(6, "The system's LevelDB library, where installed, from each node's next start"),

  /**
   * An older node would not update the witnesses of domains, list mail in a spare queue, keep five
   * replicas of partition 0, or notice the gap in a backup.
   */
  OUTAGE_ISOLATION(6, "A partition without a quorum stops only its own accounts"),
  /** An older node would ignore a pause. {@code JobControl} asks the store's finalized level. */
  JOB_CONTROL(6, "Background jobs can be paused, and set failing tasks aside"),

  /** An older node would not move their keys in a split, or erase them. */
  SPAM_PROTECTION(6, "Shared spam training, quarantine, domain sender lists and message recall"),

  /** An older node would not raise an account's epoch, or keep each party's suspension. */
  AUTHORITY(6, "Jobs and links end with their author's access; suspensions are kept by party"),

  /** An older node would not run the tasks that a removal stores, or compact its files. */
  ERASURE(6, "Removals resume after a crash, and purged data leaves all files by a deadline"),

  /** An older node would let a user in without the second factor that their domain requires. */
  SIGN_IN_SECURITY(6, "Password recovery, passkeys, required two-factor and lists of sessions"),

  /** An older node would neither forward nor answer a leaver's mail, nor finish a handover. */
  LEAVERS(6, "A leaver's mail, aliases and meetings can be handed to a successor"),

  /** An older node would deliver and relay mail without the copy. */
  ARCHIVE_COPY(6, "A domain can keep an archive copy of all its mail"),

  /** An older node would skip them, and could not read the new import records. */
  GROUPWARE_MIGRATION(6, "Migration jobs bring contacts and calendars, and follow tidied folders"),

  /** An older node would refuse to restore a domain that has a language. */
  LANGUAGES(6, "The server writes its mail in the language of the user or domain"),

  /** An older node would prune the backups that the changes build on, and ignore a promotion. */
  CONTINUOUS_BACKUP(6, "Continuous backup, and a standby site that follows it"),

  /** An older node could not read encrypted log entries or files. */
  ENCRYPTION(6, "Encryption at rest"),

  /** An older node knows neither the combined requests nor a follower's term in a query. */
  BATCHED_REQUESTS(6, "Commands need fewer round trips between nodes"),
  /** Sessions get a mailbox's outline, and ask for the segments that they need. */
  MAILBOX_OUTLINES(6, "Sessions no longer hold their whole mailbox in memory"),
  /** An older node would honour what a former holder of an account has left behind. */
  HOLDER_EPOCHS(7, "What a login leaves behind ends with it"),
  /** An older node knows neither the quarantine's due notices nor the mark of received mail. */
  INBOUND_OUTCOMES(7, "Quarantine reminders, and shared spam training from received mail only"),

  /** An older node would not erase the subjects. */
  TRACED_SUBJECTS(7, "The trace has the subjects of messages"),

  /** An older node would leave a purged account's address in the list. */
  REMOVED_ACCOUNT_LIST(7, "The console lists a domain's removed accounts"),

  /** An older node would send a queued local copy to another server, and not know the SRS key. */
  OUTBOUND_OUTCOMES(7, "Archive and Sent copies wait in the queue, and forwarded mail passes SPF"),

  /** An older node would refuse to restore a domain that has the setting. */
  GROUPWARE_DEFAULTS(7, "A domain can show the members of invited lists");

  private final int level;
  private final String description;

  Feature(int level) {
    this(level, "");
  }

  Feature(int level, String description) {
    this.level = level;
    this.description = description;
  }

  /** The level of this release. */
  public static int highestLevel() {
    return Arrays.stream(values()).mapToInt(Feature::level).max().orElseThrow();
  }

  public int level() {
    return level;
  }

  /** What operators are told while the feature waits for finalization. */
  public String description() {
    return description;
  }
}
