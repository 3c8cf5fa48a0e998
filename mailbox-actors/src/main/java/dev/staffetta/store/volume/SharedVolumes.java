package dev.staffetta.store.volume;

import dev.staffetta.store.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The volumes that a replica shares, by hard links, with replicas on this node that it was split
 * from or that were split from it. Thread-safe.
 */
final class SharedVolumes {
  /** A file with more than one hard link. */
  record SharedFile(long inode, int links) {}

  private record Sighting(Optional<SharedFile> file, long atNanos) {}

  private static final Logger log = LoggerFactory.getLogger(SharedVolumes.class);

  private static final Duration RECHECK_AFTER = Duration.ofSeconds(30);

  private final VolumeFiles files;
  private final Map<Integer, Sighting> lastChecks = new ConcurrentHashMap<>();

  SharedVolumes(VolumeFiles files) {
    this.files = files;
  }

  /** Durably links volumes into a new directory. One that is missing here is missing there too. */
  void linkInto(Path directory, Iterable<Integer> volumes) throws IOException {
    Files.createDirectories(directory);
    for (int volume : volumes) {
      Path file = files.path(volume);
      if (Files.exists(file)) {
        DurableFile.linkOrCopy(file, directory.resolve(file.getFileName()));
      }
    }
    DurableFile.forceDirectory(directory);
    lastChecks.clear();
  }

  /**
   * The shared file of a volume; empty if the volume belongs to this replica alone, which only a
   * split changes.
   */
  Optional<SharedFile> of(int volume) {
    long now = System.nanoTime();
    return lastChecks
        .compute(
            volume,
            (number, last) ->
                last != null
                        && (last.file().isEmpty() || now - last.atNanos() < RECHECK_AFTER.toNanos())
                    ? last
                    : new Sighting(inspect(files.path(number)), now))
        .file();
  }

  void forget(int volume) {
    lastChecks.remove(volume);
  }

  private static Optional<SharedFile> inspect(Path file) {
    try {
      Map<String, Object> attributes = Files.readAttributes(file, "unix:ino,nlink");
      return Optional.of(
              new SharedFile((Long) attributes.get("ino"), (Integer) attributes.get("nlink")))
          .filter(found -> found.links() > 1);
    } catch (IOException | UnsupportedOperationException e) {
      log.debug("Cannot count the links of {}", file, e);
      return Optional.empty();
    }
  }
}
