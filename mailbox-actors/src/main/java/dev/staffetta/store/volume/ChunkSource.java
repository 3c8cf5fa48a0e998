package dev.staffetta.store.volume;

import java.util.List;

/** Where a replica gets a chunk that it cannot read: the other replicas. */
public interface ChunkSource {
  /** The source for a replica that has no peers. */
  ChunkSource NONE = chunks -> List.of();

  /** Returns verified copies of the chunks that could be fetched. Blocks. */
  List<ChunkRecord> fetch(List<ChunkVersion> chunks);
}
