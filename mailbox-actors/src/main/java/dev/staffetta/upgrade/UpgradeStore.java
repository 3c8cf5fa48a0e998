package dev.staffetta.upgrade;

import com.google.common.primitives.Ints;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.staffetta.async.Stages;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.FeatureLevelLatch;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyFamily;
import dev.staffetta.store.keys.WriteBatch;
import dev.staffetta.upgrade.proto.UpgradeProto.UpgradeState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The upgrade to this release, in partition 0. Its key is of a family that the previous release
 * knows, and leaves alone. A write fails if anything has changed since the read.
 */
record UpgradeStore(Store store) {
  /** The values of one read. */
  static final class Snapshot {
    private final Optional<byte[]> level;
    private final Optional<byte[]> state;

    private Snapshot(List<Optional<byte[]>> values) {
      this.level = values.get(0);
      this.state = values.get(1);
    }

    boolean isFinalized() {
      return level.map(Ints::fromByteArray).orElse(0) >= Feature.highestLevel();
    }

    UpgradeState state() {
      try {
        return UpgradeState.parseFrom(state.orElse(new byte[0]));
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("cannot parse the stored state of the upgrade", e);
      }
    }
  }

  CompletionStage<Snapshot> read() {
    return store
        .getAtLeader(0, List.of(FeatureLevelLatch.key(), stateKey()))
        .thenApply(Snapshot::new);
  }

  CompletionStage<Void> write(Snapshot read, UpgradeState next) {
    return next.equals(read.state())
        ? Stages.done()
        : store.writeAtLeader(0, unchanged(read).put(stateKey(), next.toByteArray()).build());
  }

  /** Ends the upgrade. */
  CompletionStage<Void> raiseLevel(Snapshot read) {
    return store.writeAtLeader(
        0,
        unchanged(read)
            .put(FeatureLevelLatch.key(), Ints.toByteArray(Feature.highestLevel()))
            .delete(stateKey())
            .build());
  }

  private static WriteBatch.Builder unchanged(Snapshot read) {
    return WriteBatch.builder()
        .requireUnchanged(FeatureLevelLatch.key(), read.level)
        .requireUnchanged(stateKey(), read.state);
  }

  private static byte[] stateKey() {
    return KeyFamily.FEATURE_LEVEL.key().int32(Feature.highestLevel()).build();
  }
}
