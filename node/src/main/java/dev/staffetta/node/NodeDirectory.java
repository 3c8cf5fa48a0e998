package dev.staffetta.node;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A node's own directory, locked against a second process, with the files that tell other processes
 * about the node.
 *
 * <ul>
 *   <li>{@code lock}: an operating system lock, which never outlives the process
 *   <li>{@code pid}: the process id; removed at a graceful shutdown
 *   <li>{@code admin-url}: where the admin API listens; removed at a graceful shutdown
 * </ul>
 */
public final class NodeDirectory implements AutoCloseable {
  /** Name of the file that says where the admin API of a running node listens. */
  public static final String ADMIN_URL = "admin-url";

  /** Name of the file with the process id of a running node. */
  public static final String PID = "pid";

  private final Path path;
  private final DirectoryLock lock;
  private final boolean isNew;

  private NodeDirectory(Path path, DirectoryLock lock, boolean isNew) {
    this.path = path;
    this.lock = lock;
    this.isNew = isNew;
  }

  /** Creates the directory if it is missing, and locks it. */
  public static NodeDirectory open(Path path) throws NodeStartException {
    boolean isNew = !Files.exists(path);
    try {
      if (isNew) {
        createPrivate(path);
      }
      DirectoryLock lock = DirectoryLock.acquire(path).orElseThrow(() -> inUse(path));
      NodeDirectory directory = new NodeDirectory(path, lock, isNew);
      try {
        directory.removeAdminUrl();
        directory.write(PID, Long.toString(ProcessHandle.current().pid()));
      } catch (IOException e) {
        lock.close();
        throw e;
      }
      return directory;
    } catch (IOException e) {
      throw new NodeStartException(
          "cannot use the data directory " + path.toAbsolutePath() + ": " + reason(e), e);
    }
  }

  /**
   * Creates the directory with owner-only permissions, so that other local users cannot read mail.
   */
  private static void createPrivate(Path path) throws IOException {
    Path parent = path.toAbsolutePath().getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    Files.createDirectory(
        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  private static NodeStartException inUse(Path path) {
    String holder;
    try {
      holder = "process " + Files.readString(path.resolve(PID)).strip();
    } catch (IOException e) {
      holder = "another process";
    }
    return new NodeStartException(
        "the data directory "
            + path.toAbsolutePath()
            + " is in use by "
            + holder
            + "; stop it first or choose another directory");
  }

  private static String reason(IOException e) {
    return e.getClass().getSimpleName().replace("Exception", "") + " (" + e.getMessage() + ")";
  }

  public Path path() {
    return path;
  }

  /** Whether this start created the directory. */
  public boolean isNew() {
    return isNew;
  }

  /**
   * The admin URLs of the nodes running on a data directory, ordered by node name. A file left by a
   * killed node is ignored: whoever has since bound its port would be sent the token.
   */
  public static List<URI> adminUrls(Path data) throws IOException {
    try (Stream<Path> nodes = Files.list(data)) {
      List<URI> urls = new ArrayList<>();
      for (Path node : nodes.sorted().toList()) {
        Path file = node.resolve(ADMIN_URL);
        if (Files.isRegularFile(file) && DirectoryLock.isHeld(node)) {
          urls.add(URI.create(Files.readString(file).strip()));
        }
      }
      return urls;
    }
  }

  /** Records where the admin API listens, for other processes. */
  public void writeAdminUrl(String url) throws IOException {
    write(ADMIN_URL, url);
  }

  /** Must be called before the admin API releases its port. */
  void removeAdminUrl() throws IOException {
    Files.deleteIfExists(path.resolve(ADMIN_URL));
  }

  private void write(String name, String line) throws IOException {
    Path written = Files.writeString(path.resolve(name + ".new"), line + "\n");
    Files.move(
        written,
        path.resolve(name),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }

  /** Removes the pid and admin-url files, and releases the lock. */
  @Override
  public void close() throws IOException {
    removeAdminUrl();
    Files.deleteIfExists(path.resolve(PID));
    lock.close();
  }
}
