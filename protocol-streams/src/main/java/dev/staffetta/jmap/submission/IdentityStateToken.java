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
 * The state of the identities as clients hold it, a few bytes for each. Changes can be computed
 * from any state, so the server keeps no record of what each client was told.
 *
 * @param hashes of the identities, by their ids
 */
record IdentityStateToken(SortedMap<String, Integer> hashes) {
  private static final byte KIND = 1;

  /** Of more, only whether they are others is known. */
  private static final int MAX_IDENTITIES = 500;

  private static final BaseEncoding TEXT = BaseEncoding.base64Url().omitPadding();
  private static final BaseEncoding HEX = BaseEncoding.base16().lowerCase();

  /**
   * What happened.
   *
   * @param state after these changes
   * @param hasMore whether there are others after them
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

  /** Reads what a client holds; empty: nothing can be told of it. */
  static Optional<IdentityStateToken> read(String text) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(TEXT.decode(text));
      SortedMap<String, Integer> hashes = new TreeMap<>();
      if (bytes.get() != KIND) {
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

  /** As clients hold it. */
  String text() {
    if (hashes.size() > MAX_IDENTITIES) {
      return "I" + Hashing.sha256().hashUnencodedChars(hashes.toString()).toString();
    }
    ByteBuffer bytes = ByteBuffer.allocate(1 + hashes.size() * (1 + 16 + Integer.BYTES));
    bytes.put(KIND);
    hashes.forEach(
        (id, hash) -> {
          byte[] plain = HEX.decode(id.substring(1));
          bytes.put((byte) plain.length).put(plain).putInt(hash);
        });
    return TEXT.encode(bytes.array(), 0, bytes.position());
  }

  /**
   * What happened since.
   *
   * @param most ids in the answer
   */
  Changes changesSince(IdentityStateToken before, int most) {
    SortedMap<String, Integer> told = new TreeMap<>(before.hashes);
    Changes changes =
        new Changes(
            new IdentityStateToken(told),
            false,
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>());
    int left = most;
    for (String id : before.hashes.keySet()) {
      if (left > 0 && !hashes.containsKey(id)) {
        changes.destroyed().add(id);
        told.remove(id);
        left--;
      }
    }
    for (Map.Entry<String, Integer> now : hashes.entrySet()) {
      Integer was = before.hashes.get(now.getKey());
      if (left > 0 && !now.getValue().equals(was)) {
        (was == null ? changes.created() : changes.updated()).add(now.getKey());
        told.put(now.getKey(), now.getValue());
        left--;
      }
    }
    return new Changes(
        changes.state(),
        !told.equals(hashes),
        changes.created(),
        changes.updated(),
        changes.destroyed());
  }
}
