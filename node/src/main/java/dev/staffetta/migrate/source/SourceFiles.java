package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.staffetta.migrate.MigrationJson;
import dev.staffetta.migrate.archive.FileNames;
import dev.staffetta.migrate.archive.Manifest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Reads below a directory that a user may have controlled. Symbolic links are not followed, since
 * they could lead to other users' mail or to the system's files.
 */
final class SourceFiles {
  /** The default limit on folder nesting. */
  static final int MAX_DEPTH = 30;

  private static final int MAX_MANIFEST_BYTES = 32 * 1024 * 1024;

  /**
   * A directory entry.
   *
   * @param name one character per byte
   */
  record Entry(Path path, String name, BasicFileAttributes attributes) {}

  private SourceFiles() {}

  /** Resolves the path that the operator named, which may be a link. */
  static Path root(Path path) throws IOException {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      throw new IOException("cannot read " + path + ": " + SourceText.reason(e), e);
    }
  }

  /** Lists a directory's entries, sorted by name. */
  static List<Entry> list(Path directory) throws IOException {
    return list(directory, CommandHeap.ofProcess());
  }

  static List<Entry> list(Path directory, CommandHeap heap) throws IOException {
    List<Entry> entries = new ArrayList<>();
    long count = 0;
    boolean fits = true;
    try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory)) {
      for (Path path : paths) {
        count++;
        fits = fits && heap.tryHoldFiles(count);
        if (!fits) {
          entries.clear();
          continue;
        }
        try {
          entries.add(entry(path));
        } catch (NoSuchFileException e) {
          // The old server has just moved the file.
        }
      }
    } catch (DirectoryIteratorException e) {
      throw new IOException("cannot read " + directory + ": " + SourceText.reason(e.getCause()), e);
    } catch (IOException e) {
      throw new IOException("cannot read " + directory + ": " + SourceText.reason(e), e);
    }
    if (!fits) {
      throw heap.filesExceeded(directory.toString(), count);
    }
    entries.sort(Comparator.comparing(Entry::name));
    return entries;
  }

  static Entry entry(Path path) throws IOException {
    return new Entry(
        path,
        nameOf(path),
        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
  }

  private static String nameOf(Path path) {
    String name = path.getFileName().toString();
    return name.chars().allMatch(c -> c < 0x80 && c != '?')
        ? name
        : new String(FileNames.bytesOf(path), ISO_8859_1);
  }

  static boolean isDirectory(Path path) {
    return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
  }

  static boolean isFile(Path path) {
    return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS);
  }

  static InputStream open(Path file) throws IOException {
    return Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS);
  }

  /** The lines of a control file, a character for each byte; none if it does not exist. */
  static List<String> lines(Path file) throws IOException {
    List<String> lines = new ArrayList<>();
    if (isFile(file)) {
      try (DecodedFile decoded = DecodedFile.open(file)) {
        LineInput input = new LineInput(decoded.stream(), 0);
        while (input.advance()) {
          lines.add(input.text());
        }
      } catch (IOException e) {
        throw new IOException("cannot read " + file + ": " + SourceText.reason(e), e);
      }
    }
    return lines;
  }

  /** The manifest of one of our exports. Its paths are only compared, never opened. */
  static List<Manifest.Entry> manifest(Path directory) throws IOException {
    Path file = directory.resolve(Manifest.FILE);
    if (!isFile(file)) {
      return List.of();
    }
    try (InputStream in = open(file)) {
      return MigrationJson.read(in.readNBytes(MAX_MANIFEST_BYTES), Manifest.class).folders();
    } catch (IllegalArgumentException e) {
      throw new IOException(
          file + " is damaged; delete it to import the folders by their file names", e);
    }
  }
}
