package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineDefaultsTest {
  @ParameterizedTest
  @CsvSource({
    "256, 64, 32, 32, 2",
    "1024, 2, 128, 64, 2",
    "1024, 64, 128, 64, 4",
    "16384, 16, 2048, 1024, 8"
  })
  void cachesAndThreadsFollowTheHeapAndTheProcessors(
      long heap, int processors, long headerCache, long blockCache, int passwordThreads) {
    Settings settings =
        Settings.from(new MachineDefaults(heap << 20, processors).applyTo(Settings.reference()));
    assertThat(settings.store().contents().headerCacheBytes()).isEqualTo(headerCache << 20);
    assertThat(settings.store().levelDb().cacheBytes()).isEqualTo(blockCache << 20);
    assertThat(settings.accounts().passwords().threads()).isEqualTo(passwordThreads);
  }

  @ParameterizedTest
  @CsvSource({
    // cores, heap, writers, readers, event loops, lanes, passwords, replicas, a core to index
    "1, 512, 1, 8, 2, 1, 2, 1, false",
    "2, 16384, 1, 8, 2, 1, 2, 1, false",
    "8, 4096, 2, 16, 4, 2, 4, 2, true",
    "32, 16384, 8, 64, 16, 8, 16, 8, true",
    "32, 512, 8, 64, 16, 8, 2, 4, true",
    "128, 16384, 32, 64, 32, 8, 64, 32, true"
  })
  void threadsFollowTheCoresWithinTheHeap(
      int cores,
      long heap,
      int writers,
      int readers,
      int eventLoops,
      int lanes,
      int passwordThreads,
      int replicas,
      boolean hasCoreForIndexer) {
    MachineDefaults machine = new MachineDefaults(heap << 20, cores);
    assertThat(machine.storeWriterThreads()).isEqualTo(writers);
    assertThat(machine.storeReaderThreads()).isEqualTo(readers);
    assertThat(machine.storeLinkThreads()).isEqualTo(eventLoops);
    assertThat(machine.arteryInboundLanes()).isEqualTo(lanes);
    assertThat(machine.wantedReplicas()).isEqualTo(replicas);
    assertThat(machine.hasCoreForIndexer()).isEqualTo(hasCoreForIndexer);
    assertThat(settings(machine).accounts().passwords().threads()).isEqualTo(passwordThreads);
  }

  @Test
  void nodesOnDifferentMachinesShareTheSameSettings() {
    assertThat(settings(new MachineDefaults(16L << 30, 128)).shared().values())
        .isNotEmpty()
        .isEqualTo(settings(new MachineDefaults(256L << 20, 1)).shared().values());
  }

  @Test
  void aSettingOverridesOnlyItsOwnDefault() throws InvalidSettingsException {
    StoreSettings store = SettingsLoader.parse("staffetta.store.leveldb.cache-bytes = 0").store();
    assertThat(store.levelDb().cacheBytes()).isZero();
    assertThat(store.contents().headerCacheBytes()).isEqualTo(Runtime.getRuntime().maxMemory() / 8);
  }

  private static Settings settings(MachineDefaults machine) {
    return Settings.withSharedValues(
        machine.applyTo(Settings.reference()),
        SettingsSchema.infer(Settings.reference(), Settings::from));
  }
}
