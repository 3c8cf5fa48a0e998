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
  private static final String LOCK_FILE_NAME = "lock";

  /**
   * How often to try the lock: a process that only probes it ({@link #isHeld}) holds it for an
   * instant.
   */
  private static final int MAX_LOCK_ATTEMPTS = 10;

  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  /**
   * The directories that this process has locked; guarded by the class. Their files must not be
   * opened again: closing any descriptor of a file releases the process's lock on it.
   */
  private static final Set<Path> LOCKED_DIRECTORIES = new HashSet<>();

  private final Path directory;
  private final FileChannel lockChannel;

  private DirectoryLock(Path directory, FileChannel lockChannel) {
    this.directory = directory;
    this.lockChannel = lockChannel;
  }

  /** Locks a directory; empty if it is locked already. */
  static synchronized Optional<DirectoryLock> acquire(Path path) throws IOException {
    Path directory = path.toRealPath();
    if (LOCKED_DIRECTORIES.contains(directory)) {
      return Optional.empty();
    }
    FileChannel lockChannel =
        FileChannel.open(
            directory.resolve(LOCK_FILE_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      for (int attempt = 0; attempt < MAX_LOCK_ATTEMPTS; attempt++) {
        if (lockChannel.tryLock() != null) {
          LOCKED_DIRECTORIES.add(directory);
          return Optional.of(new DirectoryLock(directory, lockChannel));
        }
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
      return Optional.empty();
    } finally {
      if (!LOCKED_DIRECTORIES.contains(directory)) {
        lockChannel.close();
      }
    }
  }

  /** Whether any process has locked a directory. */
  static synchronized boolean isHeld(Path directory) throws IOException {
    if (LOCKED_DIRECTORIES.contains(directory.toRealPath())) {
      return true;
    }
    try (FileChannel lockChannel =
        FileChannel.open(directory.resolve(LOCK_FILE_NAME), StandardOpenOption.READ)) {
      return lockChannel.tryLock(0, Long.MAX_VALUE, true) == null;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (DirectoryLock.class) {
      if (lockChannel.isOpen()) {
        LOCKED_DIRECTORIES.remove(directory);
        lockChannel.close();
      }
    }
  }
}
