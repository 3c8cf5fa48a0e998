package dev.staffetta.nemesis;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes an account's partition independently of the store: FNV-1a of the address, mixed once
 * more. A change to the store's hash would make existing data unreachable.
 */
final class AccountPartitioner {
  private AccountPartitioner() {}

  static int of(String address, int partitions) {
    long hash = 0xcbf29ce484222325L;
    for (byte octet : address.getBytes(StandardCharsets.UTF_8)) {
      hash ^= octet & 0xff;
      hash *= 0x100000001b3L;
    }
    hash ^= hash >>> 33;
    hash *= 0xff51afd7ed558ccdL;
    hash ^= hash >>> 33;
    return (int) Long.remainderUnsigned(hash, partitions);
  }

  /** An address in each partition, by number. */
  static List<String> oneInEach(int partitions) {
    return someInEach(partitions, 1).stream().map(some -> some.get(0)).toList();
  }

  /** Returns an address in each partition, based on the given name. */
  static List<String> oneInEach(String name, int partitions) {
    return IntStream.range(0, partitions)
        .mapToObj(partition -> in(name, partition, partitions).findFirst().orElseThrow())
        .toList();
  }

  /**
   * An address that moves to a partition when that is split off, and stays there through further
   * splits, up to 32 times the initial number of partitions.
   */
  static String stayingIn(int partition, int initialPartitions) {
    return in("split", partition, 32 * initialPartitions).findFirst().orElseThrow();
  }

  /** The given number of addresses in each partition, indexed by partition. */
  static List<List<String>> someInEach(int partitions, int each) {
    return IntStream.range(0, partitions)
        .mapToObj(partition -> in("user", partition, partitions).limit(each).toList())
        .toList();
  }

  private static Stream<String> in(String name, int partition, int partitions) {
    return IntStream.iterate(1, i -> i + 1)
        .mapToObj(i -> name + i + "@example.com")
        .filter(address -> of(address, partitions) == partition);
  }
}
