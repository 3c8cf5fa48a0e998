package dev.staffetta.store.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.staffetta.store.proto.Batch;
import dev.staffetta.store.proto.Change;
import dev.staffetta.store.proto.CompressedValue;
import dev.staffetta.store.proto.Requirement;
import dev.staffetta.store.proto.Requirement.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An atomic set of changes to one partition, with the preconditions (requirements) for applying
 * them.
 *
 * <p>The state machine checks the requirements at the batch's position in the log, so nothing
 * happens between the check and the change. This fences a writer that no longer owns a key.
 */
public final class WriteBatch {
  /** Size of the largest there can be. */
  public static final int MAX_BYTES = 32 << 20;

  private final Batch batch;
  private final boolean makesRoom;

  private WriteBatch(Batch batch, boolean makesRoom) {
    this.batch = batch;
    this.makesRoom = makesRoom;
  }

  /** Starts an empty batch. */
  public static Builder builder() {
    return new Builder();
  }

  /** Its size in the log, in bytes. */
  public int sizeInBytes() {
    return batch.getSerializedSize();
  }

  /** Whether it is let through when the disk is nearly full. */
  public boolean freesSpace() {
    return makesRoom;
  }

  /** The keys that it changes. */
  public List<byte[]> changedKeys() {
    return batch.getChangesList().stream().map(change -> change.getKey().toByteArray()).toList();
  }

  /** The same batch, which a partition refuses if its last split made more partitions than this. */
  public WriteBatch routedAmong(int partitions) {
    return new WriteBatch(batch.toBuilder().setPartitions(partitions).build(), makesRoom);
  }

  /** As the log has it. */
  public Batch toProto() {
    return batch;
  }

  /** Arrays given to it are not copied and must not change afterwards. Not for several threads. */
  public static final class Builder {
    private final Batch.Builder batch = Batch.newBuilder();

    /** Once a key: the state machine does not look for what the same batch did before. */
    private final Map<ByteString, Long> sums = new LinkedHashMap<>();

    private boolean makesRoom;

    private Builder() {}

    /** Sets a key's value. */
    public Builder put(byte[] key, byte[] value) {
      batch.addChanges(Change.newBuilder().setKey(wrap(key)).setValue(wrap(value)));
      return this;
    }

    /** Sets a chunk's value. Only while {@code Store.acceptsCompressedChunks}. */
    public Builder putCompressed(byte[] key, CompressedValue value) {
      if (!StoreKeys.isChunk(key)) {
        throw new IllegalArgumentException("only the chunks of contents can be compressed");
      }
      batch.addChanges(Change.newBuilder().setKey(wrap(key)).setCompressed(value));
      batch.setHasCompressed(true);
      return this;
    }

    /** Takes a key away; nothing happens if it has no value. */
    public Builder delete(byte[] key) {
      batch.addChanges(Change.newBuilder().setKey(wrap(key)));
      return this;
    }

    /**
     * Adds to the number that a key has, or to 0 if it has none; it goes when it comes to 0. Not
     * for a key that the batch changes otherwise.
     */
    public Builder add(byte[] key, long number) {
      sums.merge(wrap(key), number, Long::sum);
      return this;
    }

    /** The key must have exactly this value. */
    public Builder requireEquals(byte[] key, byte[] value) {
      return require(Kind.EQUALS, key, value);
    }

    /** The key must have no value. */
    public Builder requireAbsent(byte[] key) {
      return require(Kind.ABSENT, key, new byte[0]);
    }

    /** The key must still have the value that was read, or still have none. */
    public Builder requireUnchanged(byte[] key, Optional<byte[]> read) {
      return read.isPresent() ? requireEquals(key, read.get()) : requireAbsent(key);
    }

    /** The key must have a value, whatever it is. */
    public Builder requirePresent(byte[] key) {
      return require(Kind.PRESENT, key, new byte[0]);
    }

    /** No key that begins with {@code prefix} may have a value. */
    public Builder requireNoneBeginningWith(byte[] prefix) {
      return require(Kind.NONE_BEGINS, prefix, new byte[0]);
    }

    /**
     * Says that the batch leaves less on the disk than there was, sooner or later: it is let
     * through when the disk is nearly full.
     */
    public Builder markFreesSpace() {
      makesRoom = true;
      return this;
    }

    /** How many changes it has so far. */
    public int changes() {
      return batch.getChangesCount() + sums.size();
    }

    /** The batch. */
    public WriteBatch build() {
      sums.forEach(
          (key, number) -> batch.addChanges(Change.newBuilder().setKey(key).setAdded(number)));
      sums.clear();
      return new WriteBatch(batch.build(), makesRoom);
    }

    private Builder require(Kind kind, byte[] key, byte[] value) {
      batch.addRequirements(
          Requirement.newBuilder().setKind(kind).setKey(wrap(key)).setValue(wrap(value)));
      return this;
    }

    private static ByteString wrap(byte[] bytes) {
      return UnsafeByteOperations.unsafeWrap(bytes);
    }
  }
}
