package dev.staffetta.dependencies;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The launcher's options on a host with 64 processors, of which Java may use fewer. */
@DisabledOnOs(OS.WINDOWS)
class LauncherTest {
  private static final String[] SMALL_MACHINE_OPTIONS = {
    "-XX:+UseSerialGC", "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2"
  };

  @TempDir Path home;

  @Test
  void aCpuLimitOfTwoGetsTheOptionsOfASmallMachine() throws Exception {
    assertThat(options(2, "")).contains(SMALL_MACHINE_OPTIONS);
  }

  @Test
  void aHigherLimitDoesNot() throws Exception {
    assertThat(options(12, "")).contains("serve").doesNotContain(SMALL_MACHINE_OPTIONS);
  }

  @Test
  void theOperatorsProcessorCountOverridesTheLimit() throws Exception {
    assertThat(options(12, "-Xss1m -XX:ActiveProcessorCount=1")).contains(SMALL_MACHINE_OPTIONS);
  }

  /** The real Java answers the launcher's question; instead of a node, its options are printed. */
  private List<String> options(int cpuLimit, String javaOptions) throws Exception {
    Files.createDirectory(home.resolve("lib"));
    Path bin = Files.createDirectory(home.resolve("bin"));
    Files.copy(Path.of("bin/staffetta"), bin.resolve("staffetta"));
    writeScript(bin.resolve("getconf"), "echo 64");
    writeScript(
        bin.resolve("java"),
        """
        case "$*" in *-version) exec '%s/bin/java' -XX:ActiveProcessorCount=%d "$@" ;; esac
        printf '%%s\\n' "$@"
        """
            .formatted(System.getProperty("java.home"), cpuLimit));
    ProcessBuilder launcher = new ProcessBuilder("sh", bin + "/staffetta", "serve");
    launcher.environment().clear();
    launcher.environment().put("PATH", bin + ":" + System.getenv("PATH"));
    launcher.environment().put("STAFFETTA_JAVA_OPTIONS", javaOptions);
    return ProcessOutput.of(launcher).lines().toList();
  }

  private static void writeScript(Path file, String commands) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + commands);
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }
}
