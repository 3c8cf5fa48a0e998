package dev.staffetta.wire;

import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;

/** Counts one buffer of a connection in the node's memory budget. Used on its stage's thread. */
final class BufferCharge {
  /** Sizes are rounded down to this, so that ordinary commands do not touch the shared budget. */
  private static final int STEP_BYTES = 8 * 1024;

  private long chargedBytes;

  /** Sets the buffer's size, which must be 0 in the end. */
  void set(long bytes) {
    long rounded = bytes - bytes % STEP_BYTES;
    MemoryBudget.node().charge(MemoryUse.BUFFERS, rounded - chargedBytes);
    chargedBytes = rounded;
  }
}
