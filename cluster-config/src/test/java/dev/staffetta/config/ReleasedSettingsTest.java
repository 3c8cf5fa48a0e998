package dev.staffetta.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Every setting of a released version is still accepted. */
class ReleasedSettingsTest {
  @Test
  void everySettingOfTheFirstReleaseIsAccepted() throws IOException, InvalidSettingsException {
    try (InputStream file =
        ReleasedSettingsTest.class.getResourceAsStream("/released/settings.conf")) {
      String written = new String(file.readAllBytes(), StandardCharsets.UTF_8);
      assertThat(SettingsLoader.parse(written).node().name()).isEqualTo("node1");
    }
  }
}
