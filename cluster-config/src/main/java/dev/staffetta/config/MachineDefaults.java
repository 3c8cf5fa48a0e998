package dev.staffetta.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;

/**
 * The defaults that follow the machine. Sizes follow the heap, which the launcher derives from the
 * node's share of the memory.
 */
record MachineDefaults(long heapBytes, int processors) {
  private static final long MIN_BLOCK_CACHE_BYTES = 32L << 20;
  private static final int MIN_PASSWORD_THREADS = 2;

  /** Without libsodium, each hash takes 19 MB of heap. */
  private static final long HEAP_BYTES_PER_PASSWORD_THREAD = 256L << 20;

  static MachineDefaults ofProcess() {
    return new MachineDefaults(
        Runtime.getRuntime().maxMemory(), Runtime.getRuntime().availableProcessors());
  }

  /** Replaces their values in the {@code staffetta} section of reference.conf. */
  Config applyTo(Config reference) {
    long passwordThreads = Math.min(processors / 2, heapBytes / HEAP_BYTES_PER_PASSWORD_THREAD);
    Config sized = with(reference, "store.contents.header-cache-bytes", heapBytes / 8);
    sized =
        with(sized, "store.leveldb.cache-bytes", Math.max(MIN_BLOCK_CACHE_BYTES, heapBytes / 16));
    return with(
        sized, "accounts.passwords.threads", Math.max(MIN_PASSWORD_THREADS, passwordThreads));
  }

  /** Keeps the comments of the key and its sections, which {@link Config#withValue} would drop. */
  private static Config with(Config config, String path, long value) {
    return ConfigValueFactory.fromAnyRef(value)
        .withOrigin(config.getValue(path).origin())
        .atPath(path)
        .withFallback(config);
  }
}
