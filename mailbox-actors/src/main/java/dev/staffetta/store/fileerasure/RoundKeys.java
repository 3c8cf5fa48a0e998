package dev.staffetta.store.fileerasure;

import com.google.common.primitives.Longs;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.proto.ErasureMark;

/** The two keys by which a partition's replicas learn of erasure. Reading them blocks. */
final class RoundKeys {
  private static final byte[] REQUEST = KeyFamily.ERASURE_ROUND.key().tag('R').build();
  private static final byte[] MARK = KeyFamily.ERASURE_ROUND.key().tag('M').build();

  private RoundKeys() {}

  /** The time of an operator's last request; 0 if there was none. */
  static long request(ReplicaReader replica) {
    return replica.get(REQUEST).map(Longs::fromByteArray).orElse(0L);
  }

  static WriteBatch putRequest(long millis) {
    return WriteBatch.builder().put(REQUEST, Longs.toByteArray(millis)).markFreesSpace().build();
  }

  /** The last mark; its round is 0 if there was none. */
  static ErasureMark mark(ReplicaReader replica) {
    try {
      return ErasureMark.parseFrom(replica.get(MARK).orElse(new byte[0]));
    } catch (InvalidProtocolBufferException damaged) {
      // The next round replaces it.
      return ErasureMark.getDefaultInstance();
    }
  }

  static WriteBatch putMark(ErasureMark mark) {
    return WriteBatch.builder().put(MARK, mark.toByteArray()).markFreesSpace().build();
  }
}
