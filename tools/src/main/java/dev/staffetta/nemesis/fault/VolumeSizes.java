package dev.staffetta.nemesis.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;

/**
 * The sizes of all volumes of a cluster at one moment. Hard links to one file count once.
 *
 * @param byFile by inode and name
 */
public record VolumeSizes(Map<String, Long> byFile) {
  public static VolumeSizes of(ProcessCluster cluster) throws IOException {
    Map<String, Long> sizes = new HashMap<>();
    for (int node : cluster.numbers()) {
      for (Path volume : cluster.files(node).volumes()) {
        try {
          BasicFileAttributes file = Files.readAttributes(volume, BasicFileAttributes.class);
          sizes.put(file.fileKey() + "-" + volume.getFileName(), file.size());
        } catch (NoSuchFileException compactedMeanwhile) {
          // Compacted meanwhile; its live data counts in the new volume.
        }
      }
    }
    return new VolumeSizes(sizes);
  }

  public long totalBytes() {
    return byFile.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Bytes in new files, and appended to old ones. */
  public long bytesWrittenSince(VolumeSizes earlier) {
    return byFile.entrySet().stream()
        .mapToLong(
            file -> Math.max(0, file.getValue() - earlier.byFile.getOrDefault(file.getKey(), 0L)))
        .sum();
  }
}
