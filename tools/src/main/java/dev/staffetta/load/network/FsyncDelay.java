package dev.staffetta.load.network;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;

/**
 * Delays and counts the fsyncs of one server's processes, also in native code, by preloading {@code
 * fsync-delay.c}. Not thread-safe.
 */
final class FsyncDelay {
  /** Offsets in the library's {@code struct control}. */
  private static final int DELAY_NANOS = 0;

  private static final int DELAYED_CALLS = Long.BYTES;

  private final Map<String, String> environment;
  private final ByteBuffer control;

  /**
   * Builds the library in a directory that the server's users can reach. It begins with no delay.
   */
  FsyncDelay(Path directory) throws IOException, InterruptedException {
    Path library = Files.createDirectories(directory).resolve("fsync-delay.so");
    compile(library);
    Path file = Files.createFile(directory.resolve("control"));
    // Postfix's and Dovecot's processes run as several users.
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      control =
          channel
              .map(FileChannel.MapMode.READ_WRITE, 0, 2L * Long.BYTES)
              .order(ByteOrder.nativeOrder());
    }
    environment = Map.of("LD_PRELOAD", library.toString(), "FSYNC_DELAY_FILE", file.toString());
  }

  Map<String, String> environment() {
    return environment;
  }

  void set(Duration delay) {
    control.putLong(DELAY_NANOS, delay.toNanos());
  }

  long delayedCalls() {
    return control.getLong(DELAYED_CALLS);
  }

  private static void compile(Path library) throws IOException, InterruptedException {
    Process gcc;
    try {
      gcc =
          new ProcessBuilder(
                  "gcc", "-O2", "-shared", "-fPIC", "-o", library.toString(), "-x", "c", "-")
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      throw new IOException("delaying fsync needs gcc; install it, or use --fsync-delay 0", e);
    }
    try (InputStream source = FsyncDelay.class.getResourceAsStream("fsync-delay.c");
        OutputStream input = gcc.getOutputStream()) {
      source.transferTo(input);
    }
    String output = new String(gcc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (gcc.waitFor() != 0) {
      throw new IOException("gcc cannot build " + library + ": " + output);
    }
  }
}
