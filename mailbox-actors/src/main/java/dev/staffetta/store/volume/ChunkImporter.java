package dev.staffetta.store.volume;

import com.google.common.collect.Lists;
import dev.staffetta.store.throttle.Throttle;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Brings chunks that another replica has into this one, ahead of the log or of a snapshot. What is
 * imported is durable, so an interrupted transfer need not fetch it again. Used by one thread.
 */
public final class ChunkImporter {
  private static final int SALVAGE_BATCH_CHUNKS = 4096;

  private final VolumeSet parts;
  private final List<ChunkRecord> pending = new ArrayList<>();
  private long pendingBytes;
  private SourceIndexes pendingSource = SourceIndexes.of(0);

  public ChunkImporter(ReplicaStore store) {
    this.parts = store.parts();
  }

  /**
   * If the replica is empty, indexes the intact records of the volumes that its predecessor left.
   *
   * @param sourceIndex of the replica that it is rebuilt from
   */
  public void salvage(long sourceIndex, Throttle throttle) throws IOException {
    while (!parts.orphans().isEmpty() && parts.level().applied().isEmpty()) {
      Optional<Integer> orphan = Optional.ofNullable(parts.orphans().pollFirst());
      if (orphan.isPresent()) {
        salvage(orphan.get(), sourceIndex, throttle);
      }
    }
  }

  private void salvage(int volume, long sourceIndex, Throttle throttle) throws IOException {
    List<ChunkPointer> intact = new ArrayList<>();
    parts.files().force(volume);
    parts
        .files()
        .walk(
            volume,
            0,
            Integer.MAX_VALUE,
            (offset, record) -> {
              if (record.isPresent() && !record.get().isPlaceholder()) {
                intact.add(
                    new ChunkPointer(record.get().version(), volume, offset, record.get().size()));
                throttle.acquire(record.get().size());
              }
              return true;
            });

    for (List<ChunkPointer> batch : Lists.partition(intact, SALVAGE_BATCH_CHUNKS)) {
      parts.writer().addSalvaged(batch, SourceIndexes.of(sourceIndex));
    }
    parts
        .writer()
        .write(
            update ->
                update.change(
                    volume, stats -> stats.withSize(parts.files().size(volume)).sealed()));
  }

  /**
   * Those of the chunks that must be fetched. Any that LevelDB itself holds are moved to a volume.
   *
   * @param chunks in key order
   */
  public List<ChunkVersion> missing(List<ChunkVersion> chunks) throws IOException {
    Map<ChunkVersion, ChunkPointer> present = parts.index().pointers(chunks);
    List<ChunkVersion> missing = new ArrayList<>();
    List<ChunkRecord> inline = new ArrayList<>();
    long inlineBytes = 0;
    for (ChunkVersion chunk : chunks) {
      if (present.containsKey(chunk) && parts.writer().isUsable(present.get(chunk))) {
        continue;
      }
      Optional<ChunkRecord> here =
          parts
              .index()
              .inline(parts.level(), chunk.key())
              .map(value -> ChunkRecord.of(chunk.key(), value))
              .filter(record -> record.version().equals(chunk));
      here.ifPresentOrElse(inline::add, () -> missing.add(chunk));
      inlineBytes += here.isPresent() ? chunk.checksum().length() : 0;
      if (inlineBytes >= VolumeSet.BATCH_BYTES) {
        parts.writer().rewrite(inline);
        inline.clear();
        inlineBytes = 0;
      }
    }
    parts.writer().rewrite(inline);
    return missing;
  }

  /** Adds a chunk that the other replica had at a log index; it is stored by the next flush. */
  public void add(ChunkRecord record, long sourceIndex) throws IOException {
    pendingSource =
        pending.isEmpty() ? SourceIndexes.of(sourceIndex) : pendingSource.with(sourceIndex);
    pending.add(record);
    pendingBytes += record.size();

    if (pendingBytes >= 2L * VolumeSet.BATCH_BYTES) {
      flush();
    }
  }

  public void flush() throws IOException {
    if (!pending.isEmpty()) {
      parts.writer().addFetched(pending, pendingSource);
      pending.clear();
      pendingBytes = 0;
    }
  }
}
