package dev.staffetta.store.scrub;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.throttle.Throttle;
import dev.staffetta.store.volume.ReplicaView;
import java.util.Collections;
import java.util.List;

/** Computes the digest of a replica's data, and compares it with those of the other replicas. */
final class ReplicaDigest {
  enum Verdict {
    NOT_COMPARED,
    /** The digest matches all other known digests, or those of a majority of the group. */
    AGREES,
    /** No digest has a majority. */
    UNDECIDED,
    /** A majority of the group has another digest. */
    OUTVOTED
  }

  private static final int THROTTLE_INTERVAL_BYTES = 1 << 20;

  private ReplicaDigest() {}

  /**
   * Computes the digest by reading all pairs, which also makes LevelDB check its blocks. Chunks
   * count by their checksums, so the digest does not depend on where a replica keeps them.
   */
  static ByteString of(ReplicaView view, Throttle throttle) {
    Hasher digest = Hashing.sha256().newHasher();
    long bytes = 0;
    try (KeyValueScan scan = view.scanChecksums(StoreKeys.all())) {
      while (scan.hasNext()) {
        KeyValueScan.Pair pair = scan.next();
        byte[] value = pair.value();
        digest.putInt(pair.key().length).putBytes(pair.key()).putInt(value.length).putBytes(value);
        bytes += pair.key().length + (long) value.length;
        if (bytes >= THROTTLE_INTERVAL_BYTES) {
          throttle.acquire(bytes);
          bytes = 0;
        }
      }
    }
    return ByteString.copyFrom(digest.hash().asBytes());
  }

  /**
   * Compares digests; an empty one is unknown.
   *
   * @param replicas the size of the group, including this replica and those that did not answer
   */
  static Verdict compare(ByteString localDigest, List<ByteString> others, int replicas) {
    List<ByteString> known = others.stream().filter(digest -> !digest.isEmpty()).toList();
    if (localDigest.isEmpty() || known.isEmpty()) {
      return Verdict.NOT_COMPARED;
    }
    int majority = replicas / 2 + 1;
    int same = Collections.frequency(known, localDigest);
    if (same == known.size() || same + 1 >= majority) {
      return Verdict.AGREES;
    }
    return known.stream().anyMatch(digest -> Collections.frequency(known, digest) >= majority)
        ? Verdict.OUTVOTED
        : Verdict.UNDECIDED;
  }
}
