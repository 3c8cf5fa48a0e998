package dev.staffetta.store.leveldb;

import com.google.common.primitives.ImmutableIntArray;

/**
 * Estimates the memory that LevelDB uses for pairs not yet in a table. Mirrors LevelDB's arena and
 * underestimates only by chance: a pair's node has 1.33 links on average and is counted as more.
 * Used only on a store's writer thread.
 */
final class MemtableSizeEstimator {
  /** The overhead of a pair: its sequence number, and the lengths of its key and value. */
  private static final int PAIR_OVERHEAD_BYTES = Long.BYTES + 6;

  /**
   * The size of a skip list node, about 22 bytes on average: a pointer to the pair, the links, and
   * alignment.
   */
  private static final int NODE_BYTES = 28;

  private static final int BLOCK_BYTES = 4096;

  /** An allocation larger than this gets its own arena block. */
  private static final int MAX_SHARED_ALLOCATION_BYTES = BLOCK_BYTES / 4;

  /** The overhead of a block: its slot in the list of blocks, which may be half empty. */
  private static final int BLOCK_OVERHEAD_BYTES = 2 * Long.BYTES;

  /**
   * The size of an empty memtable: the head node has room for all links, and the rest is a safety
   * margin.
   */
  private static final int EMPTY_BYTES = 16 << 10;

  private long estimatedBytes = EMPTY_BYTES;
  private int freeBytesInBlock;

  long bytes() {
    return estimatedBytes;
  }

  /** Resets the estimate when LevelDB starts a new memtable. */
  void clear() {
    estimatedBytes = EMPTY_BYTES;
    freeBytesInBlock = 0;
  }

  /**
   * Accounts for written pairs.
   *
   * @param pairSizes the size of each pair, key and value together
   */
  void add(ImmutableIntArray pairSizes) {
    for (int i = 0; i < pairSizes.length(); i++) {
      allocate(pairSizes.get(i) + PAIR_OVERHEAD_BYTES);
      allocate(NODE_BYTES);
    }
  }

  private void allocate(int size) {
    if (size <= freeBytesInBlock) {
      freeBytesInBlock -= size;
    } else if (size > MAX_SHARED_ALLOCATION_BYTES) {
      estimatedBytes += size + BLOCK_OVERHEAD_BYTES;
    } else {
      estimatedBytes += BLOCK_BYTES + BLOCK_OVERHEAD_BYTES;
      freeBytesInBlock = BLOCK_BYTES - size;
    }
  }
}
