package dev.staffetta.inbound.quarantine;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyBuilder;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.StoreKeys;
import java.time.Instant;

/** The keys of {@link KeyFamily#QUARANTINE}. All but the counter end with an entry's id. */
public final class QuarantineKeys {
  /** Begins the name under which a domain's entries refer to their contents. */
  public static final String REFERRER_PREFIX = "Quarantine|";

  private QuarantineKeys() {}

  public static byte[] entry(String domain, ContentId id) {
    return tagged(domain, 'E').id(id).build();
  }

  public static boolean isEntry(byte[] key) {
    return entries(StoreKeys.ownerOf(key)).contains(key);
  }

  static KeyRange entries(String domain) {
    return tagged(domain, 'E').range();
  }

  /** The index by time, newest first. Its values are summaries. */
  static byte[] listed(String domain, Instant received, ContentId id) {
    return tagged(domain, 'T').int64(Long.MAX_VALUE - received.toEpochMilli()).id(id).build();
  }

  static KeyRange listed(String domain) {
    return tagged(domain, 'T').range();
  }

  /** The index by account, for its purge. Its values are empty. */
  static byte[] ofAccount(String domain, AccountId account, ContentId id) {
    return tagged(domain, 'A').text(account.key()).id(id).build();
  }

  static KeyRange ofAccount(String domain, AccountId account) {
    return tagged(domain, 'A').text(account.key()).range();
  }

  static byte[] usedBytes(String domain) {
    return tagged(domain, '#').build();
  }

  /** Its value is a summary, so that even a damaged entry expires. */
  static byte[] expiry(QuarantineEntry entry) {
    return DueIndex.QUARANTINE_EXPIRY
        .key(entry.expires())
        .text(entry.domain())
        .id(entry.id())
        .build();
  }

  private static KeyBuilder tagged(String domain, char tag) {
    return KeyFamily.QUARANTINE.key().text(domain).tag(tag);
  }
}
