package dev.staffetta.nemesis.fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Moves the wall clocks of running nodes with libfaketime. Their monotonic clocks stay right. */
final class FakeClocks {
  private final Path directory;
  private final Path library;

  FakeClocks(Path directory) throws IOException {
    this.directory = directory;
    try (Stream<Path> platforms = Files.list(Path.of("/usr/lib"))) {
      this.library =
          platforms
              .map(platform -> platform.resolve("faketime/libfaketimeMT.so.1"))
              .filter(Files::exists)
              .findAny()
              .orElseThrow(() -> new IOException("clock faults need Debian's package faketime"));
    }
  }

  /** The environment for a node's process, whose clock is right at first. */
  Map<String, String> environment(int node) throws IOException {
    offset(node, Duration.ZERO);
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FAKETIME_TIMESTAMP_FILE", file(node).toString(),
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        "FAKETIME_FORCE_MONOTONIC_FIX", "0");
  }

  /** Takes effect within two seconds. */
  void offset(int node, Duration offset) throws IOException {
    Path next = directory.resolve("next.clock");
    Files.writeString(next, String.format(Locale.ROOT, "%+d%n", offset.toSeconds()));
    Files.move(next, file(node), StandardCopyOption.ATOMIC_MOVE);
  }

  private Path file(int node) {
    return directory.resolve("node" + node + ".clock");
  }
}
