package dev.staffetta.dependencies;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher's options on a host with 64 processors, of which Java may use fewer. */
@DisabledOnOs(OS.WINDOWS)
class LauncherTest {
  private static final String[] SMALL_MACHINE_OPTIONS = {
    "-XX:+UseSerialGC", "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2"
  };

  @TempDir Path home;
  private final Map<String, String> environment = new HashMap<>();
  private String memory = "4096M";

  @Test
  void aCpuLimitOfTwoGetsTheOptionsOfASmallMachine() throws Exception {
    assertThat(options(2, "-Xmx512m")).contains(SMALL_MACHINE_OPTIONS);
  }

  @ParameterizedTest
  @CsvSource({"-Xmx513m", "-Xmx16g -XX:+UseG1GC"})
  void g1GetsTheOptionsWithWhichTheNodeTrimsItsHeap(String javaOptions) throws Exception {
    assertThat(options(2, javaOptions))
        .contains("-XX:+UseG1GC", "-XX:+ExplicitGCInvokesConcurrent")
        .doesNotContain("-XX:+UseSerialGC");
  }

  @Test
  void aHigherCpuLimitDoesNotGetTheOptionsOfASmallMachine() throws Exception {
    assertThat(options(12, "-Xmx512m")).contains("serve").doesNotContain(SMALL_MACHINE_OPTIONS);
  }

  @Test
  void aNodeWithoutTheOptimisingCompilerKeepsTheFullCodeCache() throws Exception {
    assertThat(options(2, "-XX:TieredStopAtLevel=1")).contains("-XX:ReservedCodeCacheSize=240m");
  }

  @ParameterizedTest
  @CsvSource({"mailbox-actors-1.jar", "protocol-streams-1.jar"})
  void aJarThatReplacesClassesOfLibrariesComesBeforeThem(String jar) throws Exception {
    Files.createFile(Files.createDirectory(home.resolve("lib")).resolve(jar));

    List<String> options = options(2, "");

    assertThat(options.get(options.indexOf("-cp") + 1)).contains(jar + ":").endsWith("/lib/*");
  }

  @Test
  void theOperatorsProcessorCountOverridesTheLimit() throws Exception {
    assertThat(options(12, "-Xmx512m -XX:ActiveProcessorCount=1")).contains(SMALL_MACHINE_OPTIONS);
  }

  @ParameterizedTest
  @CsvSource({
    "400M, 1, 256",
    "1024M, 1, 512",
    "3000M, 1, 1024",
    "24576M, 1, 6144",
    "24576M, 3, 2048",
    "512G, 1, 16384",
    "unknown, 1, 1024"
  })
  void theHeapFollowsTheNodesShareOfTheMemory(String total, String nodes, int heap)
      throws Exception {
    memory = total;
    environment.put("STAFFETTA_NODES_PER_MACHINE", nodes);
    assertThat(options(4, "")).contains("-Xmx" + heap + "m");
  }

  @Test
  void theOperatorsHeapWinsAndALargeOneNeverGetsTheSerialCollector() throws Exception {
    environment.put("STAFFETTA_HEAP", "3g");
    assertThat(options(1, ""))
        .contains("-Xmx3g", "-XX:+UseG1GC")
        .doesNotContain("-XX:+UseSerialGC");
  }

  @Test
  void theCollectorFollowsAHeapInTheJavaOptions() throws Exception {
    memory = "512G";
    assertThat(options(2, "-Xmx500m")).contains("-XX:+UseSerialGC", "-XX:MaxNewSize=100m");
  }

  @ParameterizedTest
  @CsvSource({".", "slice", "slice/unit"})
  void theLowestCgroupLimitCounts(String limited) throws Exception {
    Files.writeString(home.resolve("membership"), "0::/slice/unit\n");
    Files.createDirectories(home.resolve("cgroup/slice/unit"));
    Files.writeString(home.resolve("cgroup/slice/unit/memory.max"), "max\n");
    Files.writeString(home.resolve("cgroup/slice/memory.max"), "2147483648\n");
    Files.writeString(home.resolve("cgroup/" + limited + "/memory.max"), "1073741824\n");
    assertThat(options(4, "")).contains("-Xmx512m");
  }

  @ParameterizedTest
  @CsvSource({
    "1000M, -XX:+DisableExplicitGC -XX:+UseGCOverheadLimit",
    "8G, -Xmx500m -XX:+UseSerialGC"
  })
  void theSerialCollectorAlwaysGetsASmallYoungGeneration(String total, String javaOptions)
      throws Exception {
    memory = total;
    assertThat(options(4, javaOptions)).contains("-XX:+UseSerialGC", "-XX:MaxNewSize=100m");
  }

  @ParameterizedTest
  @CsvSource({"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
  void aCollectorInJavasOwnVariablesReplacesOurs(String variable) throws Exception {
    environment.put(variable, "-XX:+UseParallelGC");
    assertThat(options(2, "")).contains("serve").noneMatch(option -> option.endsWith("GC"));
  }

  @Test
  void theDefaultHeapIsAtLeastTheInitialOne() throws Exception {
    memory = "1960M";
    assertThat(options(4, "-Xms1g")).contains("-Xmx1g", "-XX:+UseG1GC");
  }

  /** The real Java answers the launcher's question; instead of a node, its options are printed. */
  private List<String> options(int cpuLimit, String javaOptions) throws Exception {
    Files.createDirectories(home.resolve("lib"));
    Path bin = Files.createDirectory(home.resolve("bin"));
    Files.writeString(
        bin.resolve("staffetta"),
        Files.readString(Path.of("bin/staffetta"))
            .replace("/proc/self/cgroup", home + "/membership")
            .replace("/sys/fs/cgroup", home + "/cgroup"));
    writeScript(bin.resolve("getconf"), "echo 64");
    writeScript(
        bin.resolve("java"),
        """
        case "$*" in *-version) '%s/bin/java' -XX:ActiveProcessorCount=%d "$@" | sed 's/Memory: [0-9]*[MG]/Memory: %s/'; exit ;; esac
        printf '%%s\\n' "$@"
        """
            .formatted(System.getProperty("java.home"), cpuLimit, memory));
    ProcessBuilder launcher = new ProcessBuilder("sh", bin + "/staffetta", "serve");
    launcher.environment().clear();
    launcher.environment().putAll(environment);
    launcher.environment().put("PATH", bin + ":" + System.getenv("PATH"));
    launcher.environment().put("STAFFETTA_JAVA_OPTIONS", javaOptions);
    return ProcessOutput.of(launcher).lines().toList();
  }

  private static void writeScript(Path file, String commands) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + commands);
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }
}
