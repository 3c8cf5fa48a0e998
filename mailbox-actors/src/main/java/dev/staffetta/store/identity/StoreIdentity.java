package dev.staffetta.store.identity;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.DurableFile;
import dev.staffetta.store.keys.PartitionLayout;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Whose data a directory holds. Written when the directory is created, and changed only by
 * single-node recovery, a format upgrade and splits.
 *
 * @param cluster names the cluster, and its {@link ClusterLineage}
 * @param node names this node in it
 * @param partitions how many the cluster was created with
 * @param splits how many partitions were added since, as far as this node's replicas show; releases
 *     that know only formats 1 and 2 refuse a directory with any
 * @param directory names the directory itself, so that another one of the same node is known for
 *     it; empty: an earlier version made it
 * @param usesVolumes message bodies are in volumes (format 2), which releases that know only format
 *     1 refuse to open
 */
public record StoreIdentity(
    String cluster,
    String node,
    int partitions,
    int splits,
    String directory,
    boolean usesVolumes) {
  private static final String FILE = "identity";
  private static final String FORMAT_WITHOUT_VOLUMES = "1";
  private static final String FORMAT = "2";
  private static final String FORMAT_WITH_SPLITS = "3";

  /**
   * Reads a directory's identity, or gives it one, and refuses one that is not what is wanted.
   *
   * @param cluster empty: whatever the directory says; a new one gets a random name
   */
  public static StoreIdentity of(Path directory, String cluster, String node, int partitions)
      throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      StoreIdentity fresh =
          new StoreIdentity(
              cluster.isEmpty() ? UUID.randomUUID().toString() : cluster,
              node,
              partitions,
              0,
              UUID.randomUUID().toString(),
              true);
      fresh.write(file);
      return fresh;
    }
    StoreIdentity found = read(file);
    if (!ClusterLineage.of(found.cluster).matchesSetting(cluster)) {
      throw new StoreException(
          directory + " holds data of cluster " + found.cluster + ", not of " + cluster);
    }
    if (!node.equals(found.node)) {
      throw new StoreException(
          directory + " holds the data of node " + found.node + ", not of " + node);
    }
    if (partitions != found.partitions) {
      throw new StoreException(
          directory
              + " was made with store.partitions = "
              + found.partitions
              + ", the setting says "
              + partitions
              + "; it cannot be changed");
    }
    return found;
  }

  /** The identity of a directory that has data. */
  public static StoreIdentity existing(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      throw new StoreException("there is no store in " + directory);
    }
    return read(file);
  }

  /** The Raft group of a partition: the same on every node of the cluster, another in any other. */
  public RaftGroupId group(int partition) {
    return RaftGroupId.valueOf(
        UUID.nameUUIDFromBytes((cluster + "/" + partition).getBytes(StandardCharsets.UTF_8)));
  }

  /** The same node's in another cluster. */
  StoreIdentity in(String other) {
    return new StoreIdentity(other, node, partitions, splits, directory, usesVolumes);
  }

  /** Durably marks a store's directory as one that has volumes. */
  public void markUsesVolumes(Path store) throws IOException {
    update(store, now -> new StoreIdentity(cluster, node, partitions, now.splits, directory, true));
  }

  /** The partitions that the directory may have replicas of. */
  public PartitionLayout layout() {
    return new PartitionLayout(partitions, partitions + splits);
  }

  /** Durably records that a store's directory may have replicas of so many partitions. */
  public void markPartitions(Path store, int count) throws IOException {
    update(
        store,
        now ->
            new StoreIdentity(
                cluster,
                node,
                partitions,
                Math.max(now.splits, count - partitions),
                directory,
                now.usesVolumes));
  }

  private synchronized void update(Path store, UnaryOperator<StoreIdentity> change)
      throws IOException {
    StoreIdentity before = existing(store);
    StoreIdentity after = change.apply(before);
    if (!after.equals(before)) {
      after.writeTo(store);
    }
  }

  private static StoreIdentity read(Path file) throws IOException {
    Properties lines = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      lines.load(reader);
    }
    String format = lines.getProperty("format");
    if (!List.of(FORMAT_WITHOUT_VOLUMES, FORMAT, FORMAT_WITH_SPLITS)
        .contains(String.valueOf(format))) {
      throw new StoreException(
          file
              + " has format "
              + format
              + ", this version knows those up to "
              + FORMAT_WITH_SPLITS);
    }
    try {
      return new StoreIdentity(
          lines.getProperty("cluster", ""),
          lines.getProperty("node", ""),
          Integer.parseInt(lines.getProperty("partitions", "")),
          Integer.parseInt(lines.getProperty("splits", "0")),
          lines.getProperty("directory", ""),
          !FORMAT_WITHOUT_VOLUMES.equals(format));
    } catch (NumberFormatException e) {
      throw new StoreException(file + " does not say how many partitions there are", e);
    }
  }

  /** Makes a directory's data that of this. */
  void writeTo(Path directory) throws IOException {
    write(directory.resolve(FILE));
  }

  private void write(Path file) throws IOException {
    Properties lines = new Properties();
    lines.setProperty("format", usesVolumes ? FORMAT : FORMAT_WITHOUT_VOLUMES);
    if (splits > 0) {
      lines.setProperty("format", FORMAT_WITH_SPLITS);
      lines.setProperty("splits", Integer.toString(splits));
    }
    lines.setProperty("cluster", cluster);
    lines.setProperty("node", node);
    lines.setProperty("partitions", Integer.toString(partitions));
    lines.setProperty("directory", directory);
    StringWriter text = new StringWriter();
    lines.store(text, "Whose data this is. Do not change.");
    DurableFile.write(file, text.toString());
  }
}
