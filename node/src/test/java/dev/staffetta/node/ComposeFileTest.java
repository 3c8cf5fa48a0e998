package dev.staffetta.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.config.NodeAddress;
import dev.staffetta.config.Settings;
import dev.staffetta.config.SettingsLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Nodes can start with the settings in the Compose file. */
class ComposeFileTest {
  @Test
  void everyNodeOfTheComposeFileIsASeedWithTheSharedKey() throws Exception {
    String file = Files.readString(Path.of("src/container/compose.yaml"));
    String content = file.substring(file.indexOf("content: |\n") + "content: |\n".length());
    for (String node : new String[] {"node1", "node2", "node3"}) {
      assertThat(file).contains("\n  " + node + ":\n", "{ NODE: " + node + ", ");
      Settings settings = SettingsLoader.parse(content.replace("$${NODE}", node));
      assertThat(settings.node().name()).isEqualTo(node);
      assertThat(settings.cluster().hasSharedKey()).isTrue();
      assertThat(settings.cluster().seedNodes())
          .contains(new NodeAddress(node, settings.cluster().actors().port()));
    }
  }
}
