package dev.staffetta.store.link;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * The counters by which nodes notice a rollback, as one node stores and sends them.
 *
 * @param cluster the lineage of the node's data
 * @param series names these counters among all that a node of this name has had: the id of its
 *     directory, unless the counters were lost
 * @param own by peer, the node's counter for that peer
 * @param remembered by {@link #key}, the highest counter that a peer has shown this node
 */
record PeerCounters(
    String cluster,
    String node,
    String series,
    Map<String, Long> own,
    Map<String, Long> remembered) {
  PeerCounters {
    own = Map.copyOf(own);
    remembered = Map.copyOf(remembered);
  }

  /** The key under which other nodes remember this one's counter. */
  String key() {
    return node + "/" + series;
  }

  long ownFor(PeerCounters peer) {
    return own.getOrDefault(peer.node, 0L);
  }

  long rememberedOf(PeerCounters peer) {
    return remembered.getOrDefault(peer.key(), 0L);
  }

  byte[] encode() {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeUTF(cluster);
    out.writeUTF(node);
    out.writeUTF(series);
    write(own, out);
    write(remembered, out);
    return out.toByteArray();
  }

  /** Ignores further bytes, which a later release may add. */
  static PeerCounters decode(byte[] bytes) throws IOException {
    ByteArrayDataInput in = ByteStreams.newDataInput(bytes);
    try {
      return new PeerCounters(in.readUTF(), in.readUTF(), in.readUTF(), read(in), read(in));
    } catch (IllegalStateException e) {
      throw new IOException("malformed counters", e);
    }
  }

  private static void write(Map<String, Long> counters, ByteArrayDataOutput out) {
    out.writeInt(counters.size());
    counters.forEach(
        (name, value) -> {
          out.writeUTF(name);
          out.writeLong(value);
        });
  }

  private static Map<String, Long> read(ByteArrayDataInput in) {
    Map<String, Long> counters = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      counters.put(in.readUTF(), in.readLong());
    }
    return counters;
  }
}
