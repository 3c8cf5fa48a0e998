package dev.staffetta.migrate.source;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Chooses the reader for mail in files by what the files look like. */
public final class FileSources {
  private FileSources() {}

  /** Opens a Maildir, an mbox or .eml file, or a directory of either. */
  public static MailSource open(Path path, Consumer<String> noticePrinter) throws IOException {
    Path root = SourceFiles.root(path);
    if (SourceFiles.isDirectory(root.resolve("new")) || contains(root, FileSources::isMaildir)) {
      return new MaildirSource(path, noticePrinter);
    }
    // What is neither gets the error message of the mbox reader, which names other formats.
    if (contains(root, FileSources::isMbox) || !contains(root, FileSources::isMessage)) {
      return new MboxSource(
          path,
          new MboxSource.Options(MboxQuoting.MBOXRD, "INBOX", Map.of()),
          Map::of,
          noticePrinter);
    }
    return new EmlSource(path, "INBOX", noticePrinter);
  }

  /** Whether the path, or anything below it, matches. */
  private static boolean contains(Path root, Predicate<Path> wanted) {
    try (Stream<Path> paths = Files.walk(root, SourceFiles.MAX_DEPTH)) {
      return paths.anyMatch(wanted);
    } catch (IOException | UncheckedIOException reportedByTheReader) {
      return false;
    }
  }

  private static boolean isMaildir(Path path) {
    return SourceFiles.isDirectory(path) && SourceFiles.isDirectory(path.resolve("cur"));
  }

  private static boolean isMbox(Path path) {
    return !hasEmlName(path) && MboxSeparator.beginsFile(start(path));
  }

  private static boolean isMessage(Path path) {
    return hasEmlName(path) || HeaderHeuristic.score(start(path)) >= 2;
  }

  private static boolean hasEmlName(Path path) {
    return path.toString().toLowerCase(Locale.ROOT).endsWith(".eml");
  }

  private static String start(Path path) {
    if (!SourceFiles.isFile(path)) {
      return "";
    }
    try (DecodedFile decoded = DecodedFile.open(path)) {
      return decoded.start();
    } catch (IOException reportedByTheReader) {
      return "";
    }
  }
}
