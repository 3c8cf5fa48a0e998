package dev.staffetta.nemesis.fault;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** Looks for bytes in a node's volume files. It finds only what compression leaves as it is. */
public final class VolumeSearch {
  private VolumeSearch() {}

  /** Returns the texts, as Latin-1 bytes, that occur in a volume of the node. */
  public static Set<String> find(ProcessCluster cluster, int node, Collection<String> texts)
      throws IOException {
    Set<String> found = new HashSet<>();
    for (Path volume : cluster.files(node).volumes()) {
      try {
        String content = Files.readString(volume, StandardCharsets.ISO_8859_1);
        texts.stream().filter(content::contains).forEach(found::add);
      } catch (NoSuchFileException compactedMeanwhile) {
        // Compaction may have moved its contents to a volume created after the listing.
        return find(cluster, node, texts);
      }
    }
    return found;
  }
}
