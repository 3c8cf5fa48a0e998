package dev.staffetta.journal;

import java.util.concurrent.CompletionStage;

/**
 * The segments of one snapshot, in this node's replica. A segment stays there until the entity has
 * replaced it and saved another snapshot. Thread-safe.
 */
public interface StoredSegments {
  int count();

  /** The segment with this number, from 0. Blocks, and throws if it cannot be read. */
  Object read(int number);

  /** Runs a task on a thread that may block. */
  CompletionStage<Void> run(Runnable reads);
}
