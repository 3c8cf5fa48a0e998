package dev.staffetta.store.scrub;

import com.google.common.primitives.Longs;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;

/**
 * The value of {@link StoreKeys#verificationRequest}. Every replica applies it at the same log
 * index, and so has the same data to compute a digest of. An older release just stores it.
 *
 * @param round the time of the request in milliseconds since 1970; always above the one before
 * @param isUrgent an operator waits for it, so only write latency limits its rate
 */
public record VerificationRequest(long round, boolean isUrgent) {
  /** The value before the first request. */
  public static final VerificationRequest NONE = new VerificationRequest(0, false);

  /** Whether {@link #of} can decode a value. */
  public static boolean isValid(byte[] value) {
    return value.length > Long.BYTES;
  }

  /** Decodes the stored value; returns {@link #NONE} if there is none. */
  public static VerificationRequest of(Optional<byte[]> stored) {
    return stored
        .map(ByteBuffer::wrap)
        .map(value -> new VerificationRequest(value.getLong(), value.get() != 0))
        .orElse(NONE);
  }

  public VerificationRequest next(Instant now, boolean urgent) {
    return new VerificationRequest(Math.max(now.toEpochMilli(), round + 1), urgent);
  }

  /** The batch that stores this request, provided that {@code previous} is still the last one. */
  public WriteBatch replacing(VerificationRequest previous) {
    return batchReplacing(previous).build();
  }

  /**
   * The batch that follows this request with a round that only compares the replicas. It keeps this
   * request's time, so the next full round is not delayed. Release 0.3.0 runs it as a full round.
   */
  public WriteBatch followedByComparison() {
    VerificationRequest next = new VerificationRequest(round + 1, false);
    return next.batchReplacing(this)
        .put(StoreKeys.comparisonOnlyRound(), Longs.toByteArray(next.round))
        .build();
  }

  boolean isComparisonOnly(ReplicaReader replica) {
    return replica
        .get(StoreKeys.comparisonOnlyRound())
        .map(Longs::fromByteArray)
        .equals(Optional.of(round));
  }

  private WriteBatch.Builder batchReplacing(VerificationRequest previous) {
    byte[] key = StoreKeys.verificationRequest();
    WriteBatch.Builder batch = WriteBatch.builder().put(key, toBytes());
    return previous.equals(NONE)
        ? batch.requireAbsent(key)
        : batch.requireEquals(key, previous.toBytes());
  }

  private byte[] toBytes() {
    return ByteBuffer.wrap(new byte[Long.BYTES + 1])
        .putLong(round)
        .put((byte) (isUrgent ? 1 : 0))
        .array();
  }
}
