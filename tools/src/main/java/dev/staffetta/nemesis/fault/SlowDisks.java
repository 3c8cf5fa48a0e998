package dev.staffetta.nemesis.fault;

import dev.staffetta.process.AgentJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;

/** Slows down the disks of nodes that were started with {@link #javaOption}. */
final class SlowDisks {
  private final Path directory;

  /** Keeps its control files beside the nodes' data. */
  SlowDisks(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory.resolve("slow-disks"));
    AgentJar.pack(
        agent(), SlowFsyncAgent.class, SlowFsyncAgent.Forces.class, SlowFsyncAgent.Held.class);
  }

  private Path agent() {
    return directory.resolve("agent.jar");
  }

  String javaOption() {
    return "-javaagent:" + agent() + "=" + directory;
  }

  /** Delays each fsync of the process. */
  void slowDown(long pid, Duration longer) throws IOException {
    // Replace the file atomically, since the process polls it.
    Path written = Files.writeString(directory.resolve("next"), Long.toString(longer.toMillis()));
    Files.move(written, SlowFsyncAgent.order(directory, pid), StandardCopyOption.ATOMIC_MOVE);
  }

  /** From now on each fsync of that process fails, as with EIO. */
  void fail(long pid) throws IOException {
    slowDown(pid, Duration.ofMillis(-1));
  }

  /** Removes the delay, and releases waiting fsyncs. */
  void speedUp(long pid) throws IOException {
    Files.deleteIfExists(SlowFsyncAgent.order(directory, pid));
  }
}
