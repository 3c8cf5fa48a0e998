package dev.staffetta.migrate.source;

import dev.staffetta.migrate.FolderInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A Maildir with its folders: {@code .A.B} as in Maildir++, or nested directories. */
public final class MaildirSource implements MailSource {
  private static final Set<String> OWN_DIRECTORIES = Set.of("cur", "new", "tmp");

  private final Path path;
  private final Consumer<String> notices;

  public MaildirSource(Path path, Consumer<String> notices) {
    this.path = path;
    this.notices = notices;
  }

  @Override
  public List<Folder> folders() throws IOException {
    Path root = SourceFiles.root(path);
    if (!Files.isDirectory(root)) {
      throw new IOException(path + " is a file, not a Maildir; use 'staffetta import mbox'");
    }
    if (!isMaildir(root) && isMaildir(root.resolve("Maildir"))) {
      root = root.resolve("Maildir");
    }
    FileFolders folders = new FileFolders(root, root.resolve("subscriptions"), '.');
    if (isMaildir(root)) {
      add(folders, root, "", List.of("INBOX"));
    }
    addChildren(folders, root, "", List.of());
    if (folders.isEmpty()) {
      throw new IOException(path + " is not a Maildir: it has no directory 'cur' or 'new'");
    }
    return folders.all();
  }

  private void addChildren(FileFolders folders, Path directory, String prefix, List<String> parent)
      throws IOException {
    for (SourceFiles.Entry entry : SourceFiles.list(directory, notices)) {
      String name = entry.name();
      if (!entry.attributes().isDirectory()
          || OWN_DIRECTORIES.contains(name)
          || name.startsWith("..DOVECOT")) {
        continue;
      }
      List<String> levels = new ArrayList<>(parent);
      levels.addAll(
          name.startsWith(".")
              ? FileFolders.levels(name.substring(1), '.')
              : FileFolders.levels(name, '/'));
      try {
        if (levels.size() <= SourceFiles.MAX_DEPTH) {
          addChildren(folders, entry.path(), prefix + name + "/", levels);
        }
        if (isMaildir(entry.path())) {
          add(folders, entry.path(), prefix + name, levels);
        }
      } catch (IOException e) {
        folders.addUnreadable(levels, e);
      }
    }
  }

  private void add(FileFolders folders, Path directory, String relative, List<String> levels) {
    Optional<FolderInfo> exported = folders.exported(relative);
    long count = 0;
    for (String part : List.of("cur", "new")) {
      count +=
          Optional.ofNullable(directory.resolve(part).toFile().list())
              .map(names -> names.length)
              .orElse(0);
    }
    folders.add(
        levels,
        exported,
        count,
        () ->
            new MaildirFolder(directory, notices)
                .list(exported.map(FolderInfo::highestModseq).orElse(0L)));
  }

  private static boolean isMaildir(Path directory) {
    return SourceFiles.isDirectory(directory)
        && (SourceFiles.isDirectory(directory.resolve("cur"))
            || SourceFiles.isDirectory(directory.resolve("new")));
  }
}
