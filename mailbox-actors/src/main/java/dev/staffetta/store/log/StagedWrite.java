package dev.staffetta.store.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.store.proto.Batch;
import dev.staffetta.store.proto.Change;
import dev.staffetta.store.proto.Staged;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A batch that is too large for one log entry. Its bytes are written in parts under keys that
 * nobody reads; then one small batch makes the state machine reassemble them and apply them
 * atomically. The next leader deletes any parts left by a crash.
 */
record StagedWrite(
    ByteString id, ByteString data, boolean makesRoom, int partitions, boolean hasCompressed) {
  /** The size of a part: half an entry, which leaves room for other writes. */
  private static final int PART_BYTES = PartitionWriter.MAX_ENTRY_BYTES / 2;

  static StagedWrite of(WriteBatch batch) {
    UUID id = UUID.randomUUID();
    return new StagedWrite(
        UnsafeByteOperations.unsafeWrap(
            ByteBuffer.wrap(new byte[2 * Long.BYTES])
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array()),
        batch.toProto().toByteString(),
        batch.freesSpace(),
        batch.toProto().getPartitions(),
        batch.toProto().getHasCompressed());
  }

  /**
   * Writes the parts and then the batch that reassembles them; completes with the result of the
   * whole batch.
   */
  CompletionStage<Void> write(PartitionWriter writer) {
    return writeParts(writer, 0)
        .thenCompose(partCount -> writer.write(reassemblyBatch(partCount), makesRoom));
  }

  private CompletionStage<Integer> writeParts(PartitionWriter writer, int number) {
    int from = number * PART_BYTES;
    if (from >= data.size()) {
      return CompletableFuture.completedFuture(number);
    }
    ByteString part = data.substring(from, Math.min(data.size(), from + PART_BYTES));
    Batch batch =
        Batch.newBuilder()
            .setPartitions(partitions)
            .addChanges(
                Change.newBuilder()
                    .setKey(
                        UnsafeByteOperations.unsafeWrap(StoreKeys.staged(id.toByteArray(), number)))
                    .setValue(part))
            .build();
    return writer.write(batch, makesRoom).thenCompose(done -> writeParts(writer, number + 1));
  }

  private Batch reassemblyBatch(int partCount) {
    return Batch.newBuilder()
        .setStaged(Staged.newBuilder().setId(id).setPieces(partCount))
        .setHasCompressed(hasCompressed)
        .build();
  }
}
