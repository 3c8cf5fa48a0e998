package dev.staffetta.store.log;

import dev.staffetta.store.api.StorePeer;
import dev.staffetta.store.keys.KeyShare;
import dev.staffetta.store.keys.PartitionLayout;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.proto.LogEntry;
import dev.staffetta.store.proto.Split;
import dev.staffetta.store.volume.ReplicaChanges;
import dev.staffetta.store.volume.ReplicaStore;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The log entry that splits a partition.
 *
 * @param layout the layout after the split, whose last partition is the new one
 * @param founders the initial replicas of the new partition
 * @param cluster the cluster's name with its lineage
 */
public record SplitEntry(PartitionLayout layout, List<Founder> founders, String cluster) {
  /** A node, and the id of its data directory. */
  public record Founder(StorePeer peer, String directory) {}

  public SplitEntry {
    founders = List.copyOf(founders);
  }

  static boolean isValid(Split split) {
    return split.getInitialPartitions() >= 1
        && split.getPartitions() > split.getInitialPartitions()
        && split.getPartitions() <= PartitionLayout.MAX_PARTITIONS;
  }

  static SplitEntry of(Split split) {
    return new SplitEntry(
        new PartitionLayout(split.getInitialPartitions(), split.getPartitions()),
        split.getFoundersList().stream()
            .map(
                f ->
                    new Founder(
                        new StorePeer(f.getNode(), f.getHost(), f.getPort()), f.getDirectory()))
            .toList(),
        split.getCluster());
  }

  /** Serializes the split as a complete {@link LogEntry}. */
  public byte[] toBytes() {
    Split.Builder split =
        Split.newBuilder()
            .setInitialPartitions(layout.initial())
            .setPartitions(layout.count())
            .setCluster(cluster);
    for (Founder founder : founders) {
      split
          .addFoundersBuilder()
          .setNode(founder.peer().node())
          .setHost(founder.peer().host())
          .setPort(founder.peer().port())
          .setDirectory(founder.directory());
    }
    return LogEntry.newBuilder()
        .setFormat(LogEntryApplier.SPLIT_FORMAT)
        .setSplit(split)
        .build()
        .toByteArray();
  }

  public int parent() {
    return layout.parentOf(child());
  }

  public int child() {
    return layout.count() - 1;
  }

  /** Durably restricts a replica of the parent or the child to its half. */
  public void applyTo(ReplicaStore replica, int partition, TermIndex position) throws IOException {
    ReplicaChanges changes = replica.newChanges();
    changes.put(StoreKeys.share(), new KeyShare(partition, layout).toBytes());
    changes.put(StoreKeys.cleanupCursor(), new byte[0]);
    replica.apply(position, changes);
    replica.sync();
  }
}
