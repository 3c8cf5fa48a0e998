package dev.staffetta.store.volume;

import dev.staffetta.store.api.StoreException;
import dev.staffetta.store.keys.ReplicaReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads chunks from volumes, and replaces one that is damaged with another replica's copy.
 * Thread-safe. Callers hold a {@link VolumeReaper.Pin} from before they read the pointer.
 */
final class ChunkReader {
  private static final Logger log = LoggerFactory.getLogger(ChunkReader.class);

  private final ReplicaReader levelDb;
  private final VolumeFiles files;
  private final ChunkWriter writer;
  private final ChunkSource peers;
  private final AtomicLong repairedChunkCount = new AtomicLong();

  /** Volumes in which a read has failed; the scrubber checks them first. */
  private final NavigableSet<Integer> suspectVolumes = new ConcurrentSkipListSet<>();

  /** Records whose CRC is right although their bytes are not, which only a read finds out. */
  private final Set<ChunkPointer> undecodable = ConcurrentHashMap.newKeySet();

  ChunkReader(ReplicaReader levelDb, VolumeFiles files, ChunkWriter writer, ChunkSource peers) {
    this.levelDb = levelDb;
    this.files = files;
    this.writer = writer;
    this.peers = peers;
    suspectVolumes.addAll(writer.missingVolumes());
  }

  /**
   * Returns the bytes of a chunk, from another replica if necessary. The scrubber then repairs the
   * volume, so that no read waits for an fsync.
   *
   * @throws StoreException if no reachable replica has them
   */
  byte[] value(ChunkPointer pointer) {
    Optional<ChunkRecord> record = record(pointer);
    Optional<byte[]> local = record.flatMap(ChunkRecord::value);
    if (record.isPresent() && local.isEmpty()) {
      undecodable.add(pointer);
      suspectVolumes.add(pointer.volume());
    }
    return local
        .or(
            () ->
                peers.fetch(List.of(pointer.chunk())).stream()
                    .findFirst()
                    .flatMap(ChunkRecord::value))
        .orElseThrow(
            () ->
                new StoreException(
                    pointer.chunk()
                        + " is damaged in "
                        + files.path(pointer.volume())
                        + ", and no other replica could supply it"));
  }

  /**
   * Reads the local record; empty if it is damaged, in which case its volume is marked as suspect.
   */
  Optional<ChunkRecord> record(ChunkPointer pointer) {
    Optional<ChunkRecord> record = verify(pointer);
    if (record.isEmpty()) {
      suspectVolumes.add(pointer.volume());
    }
    return record;
  }

  /** Reads the local record without marking its volume; empty if it is damaged. */
  Optional<ChunkRecord> verify(ChunkPointer pointer) {
    try {
      return files
          .read(pointer)
          .filter(record -> !record.isPlaceholder() && !undecodable.contains(pointer));
    } catch (IOException e) {
      log.debug("Cannot read {}", pointer, e);
      return Optional.empty();
    }
  }

  /** Fetches chunks of one volume from other replicas, and stores those that are still current. */
  void repair(List<ChunkPointer> damaged) {
    List<ChunkRecord> copies = peers.fetch(damaged.stream().map(ChunkPointer::chunk).toList());
    Set<ChunkVersion> unrepaired =
        damaged.stream()
            .filter(this::isCurrent)
            .map(ChunkPointer::chunk)
            .collect(Collectors.toSet());
    List<ChunkRecord> needed =
        copies.stream().filter(copy -> unrepaired.contains(copy.version())).toList();
    if (needed.isEmpty()) {
      return;
    }
    Path file = files.path(damaged.get(0).volume());
    try {
      writer.rewrite(needed);
      undecodable.removeIf(pointer -> !isCurrent(pointer));
      repairedChunkCount.addAndGet(needed.size());
      log.warn(
          "{}: repaired {} damaged chunks from another replica, beginning with {}",
          file,
          needed.size(),
          needed.get(0).version());
    } catch (IOException e) {
      log.warn(
          "{}: cannot store the copies of {} damaged chunks: {}",
          file,
          needed.size(),
          e.toString());
    }
  }

  /** Whether the chunk has not been moved or deleted since its pointer was read. */
  boolean isCurrent(ChunkPointer pointer) {
    return ChunkIndex.pointer(levelDb, pointer.chunk().key()).equals(Optional.of(pointer));
  }

  NavigableSet<Integer> suspects() {
    return suspectVolumes;
  }

  /** The number of chunks repaired since the replica was opened. */
  long repairedChunks() {
    return repairedChunkCount.get();
  }
}
