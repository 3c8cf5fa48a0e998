package dev.staffetta.store.leveldb;

import com.google.common.primitives.ImmutableIntArray;

/**
 * Estimates the memory that LevelDB uses for pairs not yet in a table. Mirrors LevelDB's arena and
 * underestimates only by chance: a pair's node has 1.33 links on average and is counted as more.
 * Used only on a store's writer thread.
 */
final class MemtableSizeEstimator {
  /** Beside a pair's own bytes: its sequence number, and the lengths of both. */
  private static final int BYTES_BESIDE = Long.BYTES + 6;

  /** Some 22 on average: a pointer to the pair, the links, and what aligns them. */
  private static final int NODE_BYTES = 28;

  private static final int BLOCK_BYTES = 4096;

  /** What is larger has a block of its own. */
  private static final int SHARED_UP_TO = BLOCK_BYTES / 4;

  /** Its place in the list of blocks, which may be half empty. */
  private static final int BYTES_OF_BLOCK = 2 * Long.BYTES;

  /** The first node has room for all links; the rest is for chance. */
  private static final int EMPTY_BYTES = 16 << 10;

  private long bytes = EMPTY_BYTES;
  private int leftInBlock;

  long bytes() {
    return bytes;
  }

  /** LevelDB begins anew, with nothing. */
  void clear() {
    bytes = EMPTY_BYTES;
    leftInBlock = 0;
  }

  /**
   * @param pairs the size of each, key and value together
   */
  void add(ImmutableIntArray pairs) {
    for (int i = 0; i < pairs.length(); i++) {
      allocate(pairs.get(i) + BYTES_BESIDE);
      allocate(NODE_BYTES);
    }
  }

  private void allocate(int size) {
    if (size <= leftInBlock) {
      leftInBlock -= size;
    } else if (size > SHARED_UP_TO) {
      bytes += size + BYTES_OF_BLOCK;
    } else {
      bytes += BLOCK_BYTES + BYTES_OF_BLOCK;
      leftInBlock = BLOCK_BYTES - size;
    }
  }
}
