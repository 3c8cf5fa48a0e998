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
 * single-node recovery.
 *
 * @param cluster names the cluster, and its {@link ClusterLineage}
 * @param node names this node in it
 * @param partitions how many the cluster has
 * @param directory names the directory itself, so that another one of the same node is known for
 *     it; empty: an earlier version made it
 */
public record StoreIdentity(String cluster, String node, int partitions, String directory) {
  private static final String FILE = "identity";
  private static final String FORMAT = "1";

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
              UUID.randomUUID().toString());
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
    return new StoreIdentity(other, node, partitions, directory);
  }

  private static StoreIdentity read(Path file) throws IOException {
    Properties lines = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      lines.load(reader);
    }
    if (!FORMAT.equals(lines.getProperty("format"))) {
      throw new StoreException(
          file + " has format " + lines.getProperty("format") + ", this version knows " + FORMAT);
    }
    try {
      return new StoreIdentity(
          lines.getProperty("cluster", ""),
          lines.getProperty("node", ""),
          Integer.parseInt(lines.getProperty("partitions", "")),
          lines.getProperty("directory", ""));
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
    lines.setProperty("format", FORMAT);
    lines.setProperty("cluster", cluster);
    lines.setProperty("node", node);
    lines.setProperty("partitions", Integer.toString(partitions));
    lines.setProperty("directory", directory);
    StringWriter text = new StringWriter();
    lines.store(text, "Whose data this is. Do not change.");
    DurableFile.write(file, text.toString());
  }
}
