package dev.staffetta.cluster;

import dev.staffetta.config.NodeAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's {@code addressesByName} file: the other nodes it has seen in its cluster and their
 * addresses, most recent first. It lets the node find its cluster again when all seeds are down.
 *
 * <p>One thread at a time may change it; any may read it.
 */
public final class KnownMembersFile {
  private static final Logger LOG = LoggerFactory.getLogger(KnownMembersFile.class);
  private static final String FILE = "members";

  /** More than any cluster has, so that only long-gone members drop out. */
  private static final int MAX_MEMBERS = 32;

  private final Path file;
  private volatile Map<String, NodeAddress> addressesByName;

  private KnownMembersFile(Path file, Map<String, NodeAddress> addressesByName) {
    this.file = file;
    this.addressesByName = addressesByName;
  }

  /**
   * Reads the file. A missing file counts as empty, and malformed lines are ignored.
   *
   * @param directory the node's data directory
   */
  public static KnownMembersFile load(Path directory) {
    Path file = directory.resolve(FILE);
    Map<String, NodeAddress> addressesByName = new LinkedHashMap<>();
    if (Files.exists(file)) {
      try {
        for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
          read(line, file, addressesByName);
        }
      } catch (IOException e) {
        LOG.warn("cannot read {}: {}; only the seeds are asked", file, e.toString());
      }
    }
    return new KnownMembersFile(file, addressesByName);
  }

  private static void read(String line, Path file, Map<String, NodeAddress> addressesByName) {
    int space = line.indexOf(' ');
    if (space < 0) {
      return;
    }
    try {
      addressesByName.put(
          line.substring(0, space), NodeAddress.parse(line.substring(space + 1).strip()));
    } catch (IllegalArgumentException e) {
      LOG.warn("{}: ignoring '{}': {}", file, line, e.getMessage());
    }
  }

  /** The members' last known addresses. */
  public List<NodeAddress> addresses() {
    return List.copyOf(addressesByName.values());
  }

  /** The same by node name. */
  Map<String, NodeAddress> addressesByName() {
    return Map.copyOf(addressesByName);
  }

  /** Adds the current members, and writes the file if anything changed. */
  void recordPresent(Map<String, NodeAddress> present) {
    Map<String, NodeAddress> merged = new LinkedHashMap<>(present);
    addressesByName.forEach(merged::putIfAbsent);
    List<String> names = new ArrayList<>(merged.keySet());
    names.stream().skip(MAX_MEMBERS).forEach(merged::remove);
    if (merged.equals(addressesByName)) {
      return;
    }
    addressesByName = merged;
    write();
  }

  /** Drops nodes that have left the cluster for good. */
  void forget(Set<String> nodes) {
    Map<String, NodeAddress> rest = new LinkedHashMap<>(addressesByName);
    if (rest.keySet().removeAll(nodes)) {
      addressesByName = rest;
      write();
    }
  }

  private void write() {
    StringBuilder text = new StringBuilder();
    addressesByName.forEach(
        (node, address) -> text.append(node).append(' ').append(address).append('\n'));
    try {
      Path temporary = Files.writeString(file.resolveSibling(FILE + ".new"), text);
      Files.move(
          temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }
}
