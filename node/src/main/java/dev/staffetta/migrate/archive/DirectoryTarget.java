package dev.staffetta.migrate.archive;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;

/** A directory for an export. It is new or empty, and only its owner can enter it. */
public final class DirectoryTarget implements ArchiveTarget {
  private final Path root;

  private DirectoryTarget(Path root) {
    this.root = root;
  }

  /** Creates the directory, or takes an empty one. */
  public static DirectoryTarget create(Path root) throws IOException {
    if (Files.exists(root) && !Files.isDirectory(root)) {
      throw new IOException("it exists and is not a directory");
    }
    Files.createDirectories(root);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
      if (entries.iterator().hasNext()) {
        throw new IOException("the directory is not empty");
      }
    }
    try {
      Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx------"));
    } catch (FileSystemException | UnsupportedOperationException e) {
      // A memory stick or a network share may have no permissions.
    }
    return new DirectoryTarget(root.toRealPath());
  }

  @Override
  public OutputStream create(String path) throws IOException {
    int slash = path.lastIndexOf('/');
    Path file = FileNames.resolve(root, path);
    if (slash > 0 && !Files.isDirectory(file.getParent(), LinkOption.NOFOLLOW_LINKS)) {
      createDirectory(path.substring(0, slash));
    }
    return new BufferedOutputStream(
        Files.newOutputStream(file, StandardOpenOption.CREATE_NEW), 32 * 1024);
  }

  void createDirectory(String path) throws IOException {
    Files.createDirectories(FileNames.resolve(root, path));
  }

  void setDate(String path, long epochSeconds) throws IOException {
    Files.setLastModifiedTime(
        FileNames.resolve(root, path), FileTime.from(epochSeconds, TimeUnit.SECONDS));
  }
}
