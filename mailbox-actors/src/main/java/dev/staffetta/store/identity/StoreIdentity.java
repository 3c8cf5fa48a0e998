package dev.staffetta.store.identity;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.disk.DurableFile;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Whose data a directory holds. Written when the directory is created, and changed only by
 * single-node recovery and a format upgrade.
 *
 * @param cluster names the cluster, and its {@link ClusterLineage}
 * @param node names this node in it
 * @param partitions how many the cluster has
 * @param directory names the directory itself, so that another one of the same node is known for
 *     it; empty: an earlier version made it
 * @param usesVolumes message bodies are in volumes (format 2), which releases that know only format
 *     1 refuse to open
 */
public record StoreIdentity(
    String cluster, String node, int partitions, String directory, boolean usesVolumes) {
  private static final String FILE = "identity";
  private static final String FORMAT_WITHOUT_VOLUMES = "1";
  private static final String FORMAT = "2";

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
    return new StoreIdentity(other, node, partitions, directory, usesVolumes);
  }

  /** Durably marks a store's directory as one that has volumes. */
  public void markUsesVolumes(Path store) throws IOException {
    new StoreIdentity(cluster, node, partitions, directory, true).writeTo(store);
  }

  private static StoreIdentity read(Path file) throws IOException {
    Properties lines = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      lines.load(reader);
    }
    String format = lines.getProperty("format");
    if (!FORMAT.equals(format) && !FORMAT_WITHOUT_VOLUMES.equals(format)) {
      throw new StoreException(
          file + " has format " + format + ", this version knows those up to " + FORMAT);
    }
    try {
      return new StoreIdentity(
          lines.getProperty("cluster", ""),
          lines.getProperty("node", ""),
          Integer.parseInt(lines.getProperty("partitions", "")),
          lines.getProperty("directory", ""),
          FORMAT.equals(format));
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
    lines.setProperty("cluster", cluster);
    lines.setProperty("node", node);
    lines.setProperty("partitions", Integer.toString(partitions));
    lines.setProperty("directory", directory);
    StringWriter text = new StringWriter();
    lines.store(text, "Whose data this is. Do not change.");
    DurableFile.write(file, text.toString());
  }
}
