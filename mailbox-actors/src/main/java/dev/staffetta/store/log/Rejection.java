package dev.staffetta.store.log;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.staffetta.store.keys.StoreKeys;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Why a batch, or a whole log entry, cannot be applied.
 *
 * @param reason for the writer, whose client may see it, so it names no key
 * @param key the key concerned; empty if there is none
 * @param fingerprint equal on two replicas if they have found the same damage
 */
record Rejection(String reason, ByteString key, ByteString fingerprint) {
  /**
   * @param damaged the bytes that cannot be used
   */
  static Rejection of(String reason, ByteString key, ByteString damaged) {
    // Releases compare fingerprints, so a reason's text must not change.
    Hasher hash = Hashing.sha256().newHasher().putString(reason, StandardCharsets.UTF_8);
    hash.putInt(key.size()).putBytes(key.toByteArray()).putBytes(damaged.toByteArray());
    return new Rejection(reason, key, ByteString.copyFrom(hash.hash().asBytes()));
  }

  byte[] recordKey() {
    return StoreKeys.rejection(fingerprint.toByteArray());
  }

  @Override
  public String toString() {
    return key.isEmpty()
        ? reason
        : reason + " (key " + HexFormat.of().formatHex(key.toByteArray()) + ")";
  }
}
