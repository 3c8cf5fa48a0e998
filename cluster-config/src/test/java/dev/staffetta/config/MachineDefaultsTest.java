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

  @Test
  void aSettingOverridesOnlyItsOwnDefault() throws InvalidSettingsException {
    StoreSettings store = SettingsLoader.parse("staffetta.store.leveldb.cache-bytes = 0").store();
    assertThat(store.levelDb().cacheBytes()).isZero();
    assertThat(store.contents().headerCacheBytes()).isEqualTo(Runtime.getRuntime().maxMemory() / 8);
  }
}
