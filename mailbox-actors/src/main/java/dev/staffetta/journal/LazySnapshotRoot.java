package dev.staffetta.journal;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The root of a snapshot from which an entity can start before its segments are read.
 *
 * <p>An event may need any segment, so the events after the snapshot are applied where it is
 * loaded, on a thread that may block, and not by the entity.
 */
public interface LazySnapshotRoot extends SegmentedSnapshot.Root {
  /**
   * One placeholder for each stored segment, which reads the segment on first use.
   *
   * @return empty if all segments are to be read now
   */
  Optional<List<Object>> placeholders(StoredSegments stored);

  /**
   * The state after the events. May block.
   *
   * @param segments the placeholders, or else the segments as they were read
   * @param events the events after the snapshot, in order; all must be consumed
   */
  Object recover(List<Object> segments, Iterator<Object> events);
}
