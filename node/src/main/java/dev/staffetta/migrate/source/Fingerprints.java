package dev.staffetta.migrate.source;

import com.google.common.hash.Hashing;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives the messages of one folder distinct fingerprints, by numbering the copies of equal ones.
 * The cluster stores them, so the function must never change.
 */
final class Fingerprints {
  private final Map<Long, Integer> copiesByIdentity = new HashMap<>();

  /** The fingerprint of the next message with this identity. */
  long next(long identity) {
    return of(identity, copiesByIdentity.merge(identity, 1, Integer::sum));
  }

  /**
   * Computes a fingerprint.
   *
   * @param copy the number of this copy among equal messages, from 1
   */
  static long of(long identity, int copy) {
    return Hashing.murmur3_128().newHasher().putLong(identity).putInt(copy).hash().asLong();
  }
}
