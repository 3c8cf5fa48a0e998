package dev.staffetta.migrate.source;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Files with one message each: a single file, or a directory. Its own files are the INBOX, and its
 * subdirectories are folders.
 */
public final class EmlSource implements MailSource {
  /** macOS puts the attributes of a file into "._name" on other file systems and in archives. */
  private static final Pattern EML_NAME = Pattern.compile("(?is)(?!\\._).*\\.eml(\\.gz)?");

  private final Path path;
  private final String topFolder;
  private final Consumer<String> noticePrinter;
  private final Map<String, List<SourceFiles.Entry>> filesByFolder = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();

  /**
   * Creates the source.
   *
   * @param topFolder the folder for the top directory; unless it is INBOX, the other folders go
   *     below it
   */
  public EmlSource(Path path, String topFolder, Consumer<String> noticePrinter) {
    this.path = path;
    this.topFolder = topFolder;
    this.noticePrinter = noticePrinter;
  }

  @Override
  public String name() {
    return path.toAbsolutePath().normalize().toString();
  }

  @Override
  public List<Folder> folders() throws IOException {
    Path root = SourceFiles.root(path);
    filesByFolder.clear();
    problems.clear();
    if (Files.isDirectory(root)) {
      if (SourceFiles.isDirectory(root.resolve("cur"))
          && SourceFiles.isDirectory(root.resolve("new"))) {
        throw new IOException(path + " is a Maildir; use 'staffetta import maildir'");
      }
      UnreadFiles unread = new UnreadFiles(root);
      addChildren(unread, root, List.of());
      if (filesByFolder.values().stream().allMatch(List::isEmpty)) {
        throw unread.nothingFound(path + " holds no .eml file");
      }
      unread.report(noticePrinter);
      problems.addAll(unread.problems());
    } else if (SourceFiles.isFile(root)) {
      filesOf(List.of()).add(SourceFiles.entry(root));
    } else {
      throw new IOException(path + " is not a regular file; save its content to one");
    }
    FileFolders folders = new FileFolders();
    filesByFolder.forEach(
        (name, files) ->
            folders.addCounted(
                Splitter.on('/').splitToList(name),
                files.size(),
                () -> new EmlFolder(noticePrinter).list(files)));
    return folders.all();
  }

  @Override
  public List<String> problems() {
    return problems;
  }

  private void addChildren(UnreadFiles unread, Path directory, List<String> levels)
      throws IOException {
    List<SourceFiles.Entry> entries = unread.list(directory);
    if (entries.isEmpty() && !levels.isEmpty() && levels.stream().noneMatch(EmlSource::isHidden)) {
      filesOf(levels);
    }
    for (SourceFiles.Entry entry : entries) {
      try {
        if (!entry.attributes().isDirectory()) {
          if (isMessage(entry)) {
            filesOf(levels).add(entry);
          } else {
            unread.add(entry, false);
          }
        } else if (levels.size() == SourceFiles.MAX_DEPTH) {
          unread.addTooDeep(entry.path());
        } else {
          List<String> deeper = new ArrayList<>(levels);
          deeper.add(SourceText.folderName(entry.name()));
          addChildren(unread, entry.path(), deeper);
        }
      } catch (IOException e) {
        unread.addProblem(entry.path(), SourceText.reason(e));
      }
    }
  }

  private static boolean isHidden(String name) {
    return name.startsWith(".");
  }

  /** Programs such as MH give their files other names, so the content counts too. */
  private static boolean isMessage(SourceFiles.Entry file) throws IOException {
    if (EML_NAME.matcher(file.name()).matches()) {
      return true;
    }
    try (DecodedFile decoded = DecodedFile.open(file.path())) {
      return HeaderHeuristic.score(decoded.start()) >= 2;
    }
  }

  private List<SourceFiles.Entry> filesOf(List<String> levels) {
    String name = levels.isEmpty() ? "INBOX" : FileFolders.name(levels);
    boolean isBelow = !levels.isEmpty() && !topFolder.equals("INBOX");
    return filesByFolder.computeIfAbsent(
        isBelow ? topFolder + "/" + name : name, any -> new ArrayList<>());
  }
}
