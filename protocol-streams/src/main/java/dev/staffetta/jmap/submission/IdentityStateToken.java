package dev.staffetta.jmap.submission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import dev.staffetta.jmap.JmapJson;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of the identities as clients hold it, a few bytes per identity. Changes can be computed
 * from any state, so the server keeps no per-client state.
 *
 * @param hashes a hash of each identity, by id
 */
record IdentityStateToken(SortedMap<String, Integer> hashes) {
  private static final byte STATE_KIND = 1;

  /**
   * With more identities than this, the state is a single hash, from which no changes can be
   * computed.
   */
  private static final int MAX_IDENTITIES = 500;

  private static final BaseEncoding BASE64_URL = BaseEncoding.base64Url().omitPadding();
  private static final BaseEncoding HEX = BaseEncoding.base16().lowerCase();

  /**
   * The changes since a state.
   *
   * @param state the state after these changes
   * @param hasMore whether more changes follow
   */
  record Changes(
      IdentityStateToken state,
      boolean hasMore,
      List<String> created,
      List<String> updated,
      List<String> destroyed) {}

  static IdentityStateToken of(Map<String, ObjectNode> identities) {
    SortedMap<String, Integer> hashes = new TreeMap<>();
    identities.forEach(
        (id, identity) ->
            hashes.put(id, Hashing.sha256().hashBytes(JmapJson.write(identity)).asInt()));
    return new IdentityStateToken(hashes);
  }

  /** Parses a client's state string; empty if changes cannot be computed from it. */
  static Optional<IdentityStateToken> read(String text) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(BASE64_URL.decode(text));
      SortedMap<String, Integer> hashes = new TreeMap<>();
      if (bytes.get() != STATE_KIND) {
        return Optional.empty();
      }
      while (bytes.hasRemaining()) {
        byte[] id = new byte[bytes.get()];
        bytes.get(id);
        hashes.put("I" + HEX.encode(id), bytes.getInt());
      }
      return Optional.of(new IdentityStateToken(hashes));
    } catch (IllegalArgumentException | NegativeArraySizeException | BufferUnderflowException e) {
      return Optional.empty();
    }
  }

  /** Encodes the token as the state string for clients. */
  String text() {
    if (hashes.size() > MAX_IDENTITIES) {
      return "I" + Hashing.sha256().hashUnencodedChars(hashes.toString()).toString();
    }
    ByteBuffer bytes = ByteBuffer.allocate(1 + hashes.size() * (1 + 16 + Integer.BYTES));
    bytes.put(STATE_KIND);
    hashes.forEach(
        (id, hash) -> {
          byte[] plain = HEX.decode(id.substring(1));
          bytes.put((byte) plain.length).put(plain).putInt(hash);
        });
    return BASE64_URL.encode(bytes.array(), 0, bytes.position());
  }

  /**
   * The changes since an earlier state.
   *
   * @param maxChanges the maximum number of ids to report
   */
  Changes changesSince(IdentityStateToken before, int maxChanges) {
    SortedMap<String, Integer> clientHashes = new TreeMap<>(before.hashes);
    Changes changes =
        new Changes(
            new IdentityStateToken(clientHashes),
            false,
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>());
    int remaining = maxChanges;
    for (String id : before.hashes.keySet()) {
      if (remaining > 0 && !hashes.containsKey(id)) {
        changes.destroyed().add(id);
        clientHashes.remove(id);
        remaining--;
      }
    }
    for (Map.Entry<String, Integer> now : hashes.entrySet()) {
      Integer oldHash = before.hashes.get(now.getKey());
      if (remaining > 0 && !now.getValue().equals(oldHash)) {
        (oldHash == null ? changes.created() : changes.updated()).add(now.getKey());
        clientHashes.put(now.getKey(), now.getValue());
        remaining--;
      }
    }
    return new Changes(
        changes.state(),
        !clientHashes.equals(hashes),
        changes.created(),
        changes.updated(),
        changes.destroyed());
  }
}
