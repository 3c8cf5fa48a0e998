package dev.staffetta.store.replica;

import dev.staffetta.store.disk.DurableFile;
import dev.staffetta.store.disk.ReplicaDirectory;
import dev.staffetta.store.identity.PartitionRecovery;
import dev.staffetta.store.volume.ChunkSource;
import dev.staffetta.store.volume.ReplicaStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A replica that a recovery has replaced, and that may have gone on accepting mail. Calls block.
 */
public final class SetAsideReplica {
  private final Path directory;
  private final ReplicaDirectory group;
  private final Instant recoveredAt;
  private final ReplicaStore.Options options;

  SetAsideReplica(
      Path directory, String group, PartitionRecovery recovery, ReplicaStore.Options options) {
    this.directory = directory;
    this.group = new ReplicaDirectory(directory.resolve(group));
    this.recoveredAt = Instant.ofEpochSecond(recovery.epoch());
    this.options = options;
  }

  public Path directory() {
    return directory;
  }

  /** When the partition went on without this replica. */
  public Instant recoveredAt() {
    return recoveredAt;
  }

  /** Opens its data, which the caller must close. */
  public ReplicaStore open() throws IOException {
    Path separate = directory.resolve("volumes");
    Path volumes =
        Files.isSymbolicLink(separate) ? separate.toRealPath() : group.root().resolve("volumes");
    return ReplicaStore.open(group.level(), volumes, options, ChunkSource.NONE, damage -> {});
  }

  /** Records that the cluster has all the mail that this replica got after the recovery. */
  public void markRedelivered() throws IOException {
    DurableFile.write(marker(), "");
  }

  /** The items that earlier attempts have redelivered, and that users may have deleted since. */
  public Set<String> redeliveredItems() throws IOException {
    return new HashSet<>(Files.exists(progress()) ? Files.readAllLines(progress()) : List.of());
  }

  public void recordRedelivered(Set<String> items) throws IOException {
    DurableFile.write(progress(), String.join("\n", items));
  }

  boolean awaitsRedelivery() {
    return Files.isDirectory(group.level()) && !Files.exists(marker());
  }

  private Path progress() {
    return directory.resolve("redelivered-items");
  }

  private Path marker() {
    return directory.resolve("redelivered");
  }
}
