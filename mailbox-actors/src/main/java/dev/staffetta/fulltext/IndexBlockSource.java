package dev.staffetta.fulltext;

/** Random access to the bytes of an index block. Thread-safe. */
interface IndexBlockSource {
  /** How many there are. */
  long size();

  /**
   * Some of them.
   *
   * @throws DamagedBlockException if they are not there any more
   */
  byte[] read(long from, int length);
}
