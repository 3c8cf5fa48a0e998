package dev.staffetta.backup.source;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.Settings;
import dev.staffetta.config.SettingsLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsFilesTest {
  @TempDir private Path data;

  @Test
  void aBackupDuringARotationLacksTheKeyAndTheTokens() throws Exception {
    List<String> names = List.of("staffetta.conf", "cluster-key", "token", "metrics-token");
    for (String name : names) {
      Files.writeString(data.resolve(name), "text");
    }
    Settings settings =
        SettingsLoader.parse(
            "staffetta { node.data-directory = \"%s\", admin.token-file = \"%s\" }"
                .formatted(data, data.resolve("token")));

    assertThat(saved(settings, true)).containsExactlyInAnyOrderElementsOf(names);
    assertThat(saved(settings, false)).containsExactly("staffetta.conf");
  }

  private static List<String> saved(Settings settings, boolean areSecretsSettled) {
    return SettingsFiles.read(settings, () -> areSecretsSettled).stream()
        .map(file -> Path.of(file.getPath()).getFileName().toString())
        .toList();
  }
}
