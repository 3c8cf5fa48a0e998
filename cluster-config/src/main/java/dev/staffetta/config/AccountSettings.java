package dev.staffetta.config;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * Account settings: the section {@code staffetta.accounts}. {@code reference.conf} explains each
 * setting and its default.
 *
 * @param defaultDomain of a user name without one; empty: such a name is nobody's
 * @param quota octets of mail that an account may have unless it has a quota of its own; 0: as many
 *     as there is room for
 * @param maxFolders names in a folder tree, and subscriptions
 * @param maxFolderDepth levels of a name
 * @param maxFolderNameLength of a whole name, in bytes of UTF-8
 * @param snapshotEvery so many changes
 * @param idleTimeout after which an account or domain that nobody uses leaves memory
 * @param remindAfter before an entity that does not answer is asked again
 * @param maildropGrace for the POP3 session that had the maildrop before the account moved
 * @param pageLogin how long a browser stays logged in
 */
public record AccountSettings(
    String defaultDomain,
    long quota,
    int maxFolders,
    int maxFolderDepth,
    int maxFolderNameLength,
    int snapshotEvery,
    Duration idleTimeout,
    Duration remindAfter,
    Duration maildropGrace,
    Duration pageLogin,
    Passwords passwords,
    Throttle throttle,
    Submission submission,
    LdapSettings ldap) {

  /** Also of keys of the store, in which names stand. */
  private static final int MAX_FOLDER_NAME_LENGTH = 1000;

  public AccountSettings {
    if (defaultDomain.indexOf('@') >= 0) {
      throw new IllegalArgumentException("must be a domain such as example.com, or empty");
    }
    if (quota < 0) {
      throw new IllegalArgumentException("must not be negative");
    }
    if (maxFolders < 6) {
      throw new IllegalArgumentException("must be at least 6, for INBOX and the default folders");
    }
    if (maxFolderDepth < 1 || maxFolderNameLength < 5 || snapshotEvery < 1) {
      throw new IllegalArgumentException("must be at least 1 (max-folder-name-size: at least 5)");
    }
    if (maxFolderNameLength > MAX_FOLDER_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "must be at most 1000 bytes (every LIST response contains the names), not "
              + maxFolderNameLength);
    }
    if (idleTimeout.toMillis() < 1 || remindAfter.toMillis() < 1 || maildropGrace.toMillis() < 1) {
      throw new IllegalArgumentException("must be at least 1ms");
    }
    if (pageLogin.toSeconds() < 1) {
      throw new IllegalArgumentException("must be at least 1s");
    }
  }

  /**
   * Section {@code passwords}: Argon2id (RFC 9106) for new passwords, and how many are verified at
   * once.
   *
   * @param memoryKib of one hash
   * @param passes over that memory
   * @param lanes of one hash
   * @param threads hashes at once
   * @param queue hashes that may wait
   * @param cacheFor a password that was right is remembered
   * @param cacheSize passwords remembered
   * @param wrapInterval how often it is looked for imported passwords that are hashed otherwise
   */
  public record Passwords(
      int memoryKib,
      int passes,
      int lanes,
      int threads,
      int queue,
      Duration cacheFor,
      int cacheSize,
      Duration wrapInterval) {
    public Passwords {
      if (lanes < 1 || lanes > 16 || passes < 1 || passes > 32) {
        throw new IllegalArgumentException("must have 1 to 16 lanes and 1 to 32 passes");
      }
      if (memoryKib < 8 * lanes || memoryKib > 256 * 1024) {
        throw new IllegalArgumentException("must be from 8 KiB per lane to 256 MiB");
      }
      if (threads < 1 || queue < 1 || cacheSize < 1) {
        throw new IllegalArgumentException("must be at least 1");
      }
      if (wrapInterval.toMillis() < 1) {
        throw new IllegalArgumentException("must be at least 1ms");
      }
    }
  }

  /**
   * Section {@code throttle}: what a client address that fails to log in has to bear.
   *
   * @param failures of late that cost nothing
   * @param forget one failure in this time
   * @param delay before an attempt after more failures
   * @param waiting attempts of one address that may be delayed at once
   * @param addresses remembered
   */
  public record Throttle(
      int failures, Duration forget, Duration delay, int waiting, int addresses) {
    public Throttle {
      if (failures < 0 || waiting < 1 || addresses < 1 || forget.toMillis() < 1) {
        throw new IllegalArgumentException("must be at least 1 (failures may be 0)");
      }
    }
  }

  /**
   * Section {@code submission}: to how many recipients an account may send.
   *
   * @param writeEvery so many recipients the count is written
   */
  public record Submission(int recipientsPerHour, int recipientsPerDay, int writeEvery) {
    public Submission {
      if (recipientsPerHour < 1 || recipientsPerDay < 1 || writeEvery < 1) {
        throw new IllegalArgumentException("must be at least 1");
      }
    }
  }

  /** Reads the section. */
  public static AccountSettings from(Config section) {
    Config passwords = section.getConfig("passwords");
    Config throttle = section.getConfig("throttle");
    Config submission = section.getConfig("submission");
    return new AccountSettings(
        section.getString("default-domain"),
        section.getBytes("quota"),
        section.getInt("max-folders"),
        section.getInt("max-folder-depth"),
        Math.toIntExact(section.getBytes("max-folder-name-size")),
        section.getInt("snapshot-every"),
        section.getDuration("idle-timeout"),
        section.getDuration("retry-interval"),
        section.getDuration("maildrop-grace"),
        section.getDuration("web-session-lifetime"),
        new Passwords(
            Math.toIntExact(passwords.getBytes("memory") / 1024),
            passwords.getInt("passes"),
            passwords.getInt("lanes"),
            passwords.getInt("threads"),
            passwords.getInt("queue"),
            passwords.getDuration("cache-for"),
            passwords.getInt("cache-size"),
            passwords.getDuration("wrap-interval")),
        new Throttle(
            throttle.getInt("failures"),
            throttle.getDuration("decay-interval"),
            throttle.getDuration("delay"),
            throttle.getInt("max-delayed-attempts"),
            throttle.getInt("addresses")),
        new Submission(
            submission.getInt("recipients-per-hour"),
            submission.getInt("recipients-per-day"),
            submission.getInt("persist-every")),
        LdapSettings.from(section.getConfig("ldap")));
  }
}
