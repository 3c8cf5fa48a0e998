package dev.staffetta.store.deleted;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.store.keys.KeyBuilder;
import dev.staffetta.store.keys.KeyFamily;
import java.nio.charset.StandardCharsets;

/**
 * The store keys of undelete, in the conventions of {@link KeyFamily}. Each is in the partition of
 * its first name.
 *
 * <pre>
 * D0  account 0  01                  the bytes that its deleted messages count for, 8 bytes
 * D0  account 0  02                  the account was removed
 * D0  account 0  03                  messages that are being restored
 * D0  account 0  04  mailbox (8)     a deleted folder
 * D0  account 0  05  message id      a deleted message; see {@link DeletedMessage#id}
 * D2  domain 0                       how often the domain was removed, 8 bytes
 * D2  domain 0  1                                                  a restore has created it
 * D2  domain 0  2  local part 0                                    the old members of a restored alias
 * </pre>
 */
public final class UndeleteKeys {

  private UndeleteKeys() {}

  /** The prefix of everything that is kept of an account. */
  public static byte[] all(AccountId account) {
    return KeyFamily.DELETED.key().text(account.key()).build();
  }

  public static byte[] usage(AccountId account) {
    return of(account, 1);
  }

  public static byte[] removal(AccountId account) {
    return of(account, 2);
  }

  public static byte[] pendingRestore(AccountId account) {
    return of(account, 3);
  }

  /** The prefix of an account's deleted folders. */
  public static byte[] folders(AccountId account) {
    return of(account, 4);
  }

  public static byte[] folder(AccountId account, long mailbox) {
    return Bytes.concat(folders(account), Longs.toByteArray(mailbox));
  }

  /** The prefix of an account's deleted messages, which are ordered newest first. */
  public static byte[] messages(AccountId account) {
    return of(account, 5);
  }

  /**
   * The key of a deleted message or, for a partial id, the prefix of all ids that begin with it.
   */
  public static byte[] message(AccountId account, byte[] id) {
    return Bytes.concat(messages(account), id);
  }

  /** The prefix of the removed accounts that had an address. */
  public static byte[] removedAccounts(String address) {
    return KeyFamily.REMOVED_ACCOUNT.key().text(address).build();
  }

  public static byte[] removedAccount(AccountId account) {
    return KeyFamily.REMOVED_ACCOUNT.key().text(account.address()).text(account.key()).build();
  }

  /** Extracts the account from a key built by {@link #removedAccount}. */
  public static AccountId removedAccountOf(byte[] key) {
    String[] names = new String(key, 1, key.length - 2, StandardCharsets.UTF_8).split("\0", -1);
    return new AccountId(names[0], names[1]);
  }

  public static byte[] domainGeneration(String domain) {
    return history(domain).build();
  }

  /** The key that records that a restore from a backup has created a domain. */
  public static byte[] restoredDomain(String domain) {
    return history(domain).tag(1).build();
  }

  /** The key that lists the old members of an alias that a restore or an undelete has created. */
  public static byte[] restoredAlias(MailAddress alias) {
    return history(alias.domain()).tag(2).text(alias.localPart()).build();
  }

  private static KeyBuilder history(String domain) {
    return KeyFamily.DOMAIN_HISTORY.key().text(domain);
  }

  private static byte[] of(AccountId account, int kind) {
    return Bytes.concat(all(account), new byte[] {(byte) kind});
  }
}
