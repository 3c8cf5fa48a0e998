package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskThresholdsTest {
  @ParameterizedTest
  @CsvSource({
    "512M, auto, auto, 128M, 32M",
    "4G, auto, auto, 1G, 256M",
    "100G, auto, auto, 1G, 256M",
    "1000G, auto, auto, 10G, 256M",
    "20T, auto, auto, 200G, 256M",
    "20T, 1G, 256M, 1G, 256M",
    "512M, 1G, 256M, 1G, 256M",
    "20T, 1G, auto, 1G, 256M",
    "100G, auto, 5G, 10G, 5G",
    "100G, 0, auto, 0, 0"
  })
  void thresholdsFollowTheSizeOfTheDiskUnlessTheyAreSet(
      String disk, String refuse, String stop, String expectedRefuse, String expectedStop)
      throws InvalidSettingsException {
    assertThat(settings(refuse, stop).thresholds(bytes(disk)))
        .isEqualTo(new DiskThresholds(bytes(expectedRefuse), bytes(expectedStop)));
  }

  @Test
  void anythingButASizeOrAutoIsRefused() {
    assertThatThrownBy(() -> settings("plenty", "auto"))
        .hasMessageContaining("staffetta.store.disk.refuse-below-bytes")
        .hasMessageContaining("auto or a size");
  }

  private static StoreSettings.Disk settings(String refuse, String stop)
      throws InvalidSettingsException {
    String text = "staffetta.store.disk { refuse-below-bytes = %s, stop-below-bytes = %s }";
    return SettingsLoader.parse(text.formatted(refuse, stop)).store().disk();
  }

  private static long bytes(String size) {
    return ConfigFactory.parseString("size = " + size).getBytes("size");
  }
}
