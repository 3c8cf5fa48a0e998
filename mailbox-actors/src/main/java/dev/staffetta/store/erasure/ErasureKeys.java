package dev.staffetta.store.erasure;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.keys.WriteBatch;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * The keys that track an erasure, in the partition of its owner: a domain, or an account's key.
 * While any of them exists, no domain or account of that name can be created.
 *
 * <pre>
 * D4  'P'  owner 0    pending: the time of the purge (8), and one more byte once a run has begun
 * D4  'S'  owner 0    erased, and waiting for the sweep: the time of the purge (8)
 * D4  'R'  owner 0    the account's key is retired, and never used again
 * </pre>
 */
public final class ErasureKeys {
  /** The level of {@code Feature.ERASURE}, from which these keys are stored. */
  public static final int FEATURE_LEVEL = 6;

  static final KeyRange ALL_PENDING = KeyFamily.ERASURE_TASK.key().tag('P').range();
  static final KeyRange ALL_UNSWEPT = KeyFamily.ERASURE_TASK.key().tag('S').range();

  private ErasureKeys() {}

  /** Stores the task in the batch of the event that purges its owner. */
  public static void schedule(WriteBatch.Builder batch, String owner, Instant purgedAt) {
    batch.put(pending(owner), value(purgedAt));
  }

  /** Makes the batch that creates a domain or an account fail while its name is reserved. */
  public static void requireUnreserved(WriteBatch.Builder batch, String owner) {
    Stream.of(pending(owner), unswept(owner), retired(owner)).forEach(batch::requireAbsent);
  }

  static byte[] pending(String owner) {
    return key('P', owner);
  }

  static byte[] unswept(String owner) {
    return key('S', owner);
  }

  static byte[] retired(String owner) {
    return key('R', owner);
  }

  static String ownerOf(byte[] key) {
    return KeyFamily.ERASURE_TASK.owner().nameIn(key).orElseThrow();
  }

  static boolean isAccount(String owner) {
    return owner.indexOf('@') >= 0;
  }

  static String persistenceId(String owner) {
    return (isAccount(owner) ? "Account|" : "Domain|") + owner;
  }

  static byte[] value(Instant purgedAt) {
    return Longs.toByteArray(purgedAt.toEpochMilli());
  }

  static byte[] begunValue(Instant purgedAt) {
    return Bytes.concat(value(purgedAt), new byte[1]);
  }

  static Instant purgedAt(byte[] value) {
    return Instant.ofEpochMilli(Longs.fromByteArray(value));
  }

  static boolean hasBegun(byte[] value) {
    return value.length > Long.BYTES;
  }

  private static byte[] key(char tag, String owner) {
    return KeyFamily.ERASURE_TASK.key().tag(tag).text(owner).build();
  }
}
