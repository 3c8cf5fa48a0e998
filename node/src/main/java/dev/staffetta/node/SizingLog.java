package dev.staffetta.node;

import com.google.common.primitives.Ints;
import com.typesafe.config.Config;
import dev.staffetta.config.Settings;
import dev.staffetta.memory.MemoryBudget;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the sizes that follow the machine. */
final class SizingLog {
  private static final Logger log = LoggerFactory.getLogger(SizingLog.class);

  private SizingLog() {}

  static void write(Settings settings, Config storeDispatcher) {
    int processors = Runtime.getRuntime().availableProcessors();
    Config pool = storeDispatcher.getConfig("thread-pool-executor");
    log.info(
        "Sizing: {} CPUs, heap {} MB, collectors {}, memory budget {} MB, header cache {} MB,"
            + " LevelDB block cache {} MB, {} store reader threads, {} password threads",
        processors,
        Runtime.getRuntime().maxMemory() >> 20,
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .map(GarbageCollectorMXBean::getName)
            .toList(),
        MemoryBudget.node().limitInBytes() >> 20,
        settings.store().contents().headerCacheBytes() >> 20,
        settings.store().levelDb().cacheBytes() >> 20,
        Ints.constrainToRange(
            (int) Math.ceil(processors * pool.getDouble("core-pool-size-factor")),
            pool.getInt("core-pool-size-min"),
            pool.getInt("core-pool-size-max")),
        settings.accounts().passwords().threads());
  }
}
