package dev.staffetta.store.volume;

import java.util.List;

/** Where a replica gets a chunk that it cannot read: the other replicas. */
public interface ChunkSource {
  /** For a replica that has no peers. */
  ChunkSource NONE = chunks -> List.of();

  /** Those of the chunks that could be had, verified. Blocks. */
  List<ChunkRecord> fetch(List<ChunkVersion> chunks);
}
