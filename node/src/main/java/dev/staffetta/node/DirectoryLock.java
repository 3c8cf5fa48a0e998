package dev.staffetta.node;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * The operating system's lock on a node's directory. It ends with its process, so it tells whether
 * the node runs, also from another container. Thread-safe.
 */
final class DirectoryLock implements AutoCloseable {
  private static final String FILE = "lock";

  /** Another process that only looks ({@link #isHeld}) has the lock for an instant. */
  private static final int ATTEMPTS = 10;

  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  /**
   * The directories that this process has locked; guarded by the class. Their files must not be
   * opened again: closing any descriptor of a file releases the process's lock on it.
   */
  private static final Set<Path> HELD = new HashSet<>();

  private final Path directory;
  private final FileChannel file;

  private DirectoryLock(Path directory, FileChannel file) {
    this.directory = directory;
    this.file = file;
  }

  /** Locks a directory; empty if it is locked already. */
  static synchronized Optional<DirectoryLock> acquire(Path path) throws IOException {
    Path directory = path.toRealPath();
    if (HELD.contains(directory)) {
      return Optional.empty();
    }
    FileChannel file =
        FileChannel.open(
            directory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        if (file.tryLock() != null) {
          HELD.add(directory);
          return Optional.of(new DirectoryLock(directory, file));
        }
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
      return Optional.empty();
    } finally {
      if (!HELD.contains(directory)) {
        file.close();
      }
    }
  }

  /** Whether any process has locked a directory. */
  static synchronized boolean isHeld(Path directory) throws IOException {
    if (HELD.contains(directory.toRealPath())) {
      return true;
    }
    try (FileChannel file = FileChannel.open(directory.resolve(FILE), StandardOpenOption.READ)) {
      return file.tryLock(0, Long.MAX_VALUE, true) == null;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (DirectoryLock.class) {
      if (file.isOpen()) {
        HELD.remove(directory);
        file.close();
      }
    }
  }
}
