package dev.staffetta.account.password;

import com.google.common.cache.CacheBuilder;
import dev.staffetta.model.AccountId;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Caches recently verified passwords, so that a reconnecting client does not cost another hash. An
 * entry holds a digest of account and password, under a random key of this process, and the hash it
 * was verified against; it is void once the account's hash changes. Thread-safe.
 */
public final class PasswordCache {
  private static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;
  private final long keepNanos;
  private final LongSupplier nanoTime;

  /** Evicts the least recently used entry first. */
  private final Map<String, Entry> entries;

  private record Entry(String hash, long since) {}

  public PasswordCache(Duration keep, int capacity, LongSupplier nanoTime) {
    byte[] random = new byte[32];
    new SecureRandom().nextBytes(random);
    this.key = new SecretKeySpec(random, ALGORITHM);
    this.keepNanos = keep.toNanos();
    this.entries =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(Math.max(0, capacity))
            .<String, Entry>build()
            .asMap();
    this.nanoTime = nanoTime;
  }

  /** Whether this password was verified against this very hash of late. */
  public boolean contains(AccountId account, String password, PasswordHash hash) {
    Entry entry = entries.get(digest(account, password));
    return entry != null
        && entry.hash().equals(hash.toString())
        && nanoTime.getAsLong() - entry.since() < keepNanos;
  }

  /** The password was right. */
  public void add(AccountId account, String password, PasswordHash hash) {
    if (keepNanos == 0) {
      return;
    }
    entries.put(digest(account, password), new Entry(hash.toString(), nanoTime.getAsLong()));
  }

  /** The password is right no more. */
  public void forget(AccountId account, String password) {
    entries.remove(digest(account, password));
  }

  private String digest(AccountId account, String password) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      mac.update(account.address().getBytes(StandardCharsets.UTF_8));
      mac.update((byte) 0);
      byte[] digest = mac.doFinal(password.getBytes(StandardCharsets.UTF_8));
      return Base64.getEncoder().encodeToString(digest);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + ALGORITHM, e);
    }
  }
}
