package dev.staffetta.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.process.ServerProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kill -9 between a domain's removal and its erasure, which the paused job keeps apart. */
@Tag("release")
class KilledErasureIT {
  private static final String DOMAIN = "example.com";

  @Test
  void theNextTenantInheritsNoHold(@TempDir Path directory) throws Exception {
    try (ServerProcess server = new ServerProcess(directory, "-Xmx512m")) {
      server.start();
      server.administer("", "domain", "add", DOMAIN);
      server.administer("", "held", "add", DOMAIN, "--reason", "abuse");
      server.administer("", "job", "pause", "erasure");
      server.administer("", "domain", "remove", DOMAIN);

      server.kill();
      server.start();
      assertThat(server.administer("", "held", "list", "--json")).contains("abuse");
      server.administer("", "job", "resume", "erasure");
      server.administer("", "domain", "add", DOMAIN);

      assertThat(server.administer("", "held", "list", "--json")).doesNotContain("\"held\"");
    }
  }
}
