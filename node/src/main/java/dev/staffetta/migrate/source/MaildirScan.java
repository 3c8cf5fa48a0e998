package dev.staffetta.migrate.source;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The message files in {@code new} and {@code cur} of a Maildir folder.
 *
 * @param files by name without flags; a second file of such a name is under its directory and whole
 *     name
 * @param ignored hidden files, which the Maildir format says are not messages
 * @param copies files with the name and content of another
 */
record MaildirScan(
    Map<String, SourceFiles.Entry> files,
    List<Coverage.Skipped> skipped,
    List<String> gaps,
    List<Path> ignored,
    List<Path> copies) {
  private static final int MAX_READS = 3;

  /**
   * Scans {@code new} before {@code cur}, so that a file that moves meanwhile is seen twice rather
   * than never.
   */
  static MaildirScan of(Path folder) throws IOException {
    MaildirScan scan =
        new MaildirScan(
            new HashMap<>(),
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>());
    for (String name : List.of("new", "cur")) {
      Path part = folder.resolve(name);
      if (SourceFiles.isDirectory(part)) {
        for (SourceFiles.Entry entry : listWhole(part)) {
          scan.add(name + "/" + entry.name(), entry);
        }
      } else if (Files.exists(part, LinkOption.NOFOLLOW_LINKS)) {
        scan.gaps().add(part + " is a symbolic link or a file, and is not read");
      } else if (name.equals("cur") && MaildirFolder.hasUidList(folder)) {
        scan.gaps().add(part + " is missing, although a server has used the folder");
      }
    }
    return scan;
  }

  /**
   * A file that is renamed while its directory is read may not be listed at all. So a directory
   * that changed meanwhile is read again, and the results are merged.
   */
  private static List<SourceFiles.Entry> listWhole(Path directory) throws IOException {
    List<SourceFiles.Entry> entries = new ArrayList<>();
    for (int reads = 1; ; reads++) {
      FileTime before = Files.getLastModifiedTime(directory);
      List<SourceFiles.Entry> latest = SourceFiles.list(directory);
      Set<String> names = new HashSet<>();
      latest.forEach(entry -> names.add(DovecotUidList.baseName(entry.name())));
      entries.removeIf(entry -> names.contains(DovecotUidList.baseName(entry.name())));
      entries.addAll(latest);
      if (reads == MAX_READS || Files.getLastModifiedTime(directory).equals(before)) {
        return entries;
      }
    }
  }

  private void add(String location, SourceFiles.Entry entry) {
    if (entry.name().startsWith(".")) {
      ignored.add(entry.path());
    } else if (entry.attributes().isSymbolicLink()) {
      skipped.add(new Coverage.Skipped(location, "it is a symbolic link, which is not followed"));
    } else if (entry.attributes().isDirectory()) {
      gaps.add(entry.path() + " is a directory among the messages, and is not read");
    } else if (entry.attributes().isOther()) {
      skipped.add(new Coverage.Skipped(location, "it is not a regular file"));
    } else {
      Optional.ofNullable(files.put(DovecotUidList.baseName(entry.name()), entry))
          .filter(other -> SourceFiles.isFile(other.path()))
          .ifPresent(other -> addDuplicateName(other, entry));
    }
  }

  private void addDuplicateName(SourceFiles.Entry other, SourceFiles.Entry kept) {
    try {
      if (Files.mismatch(other.path(), kept.path()) < 0) {
        copies.add(other.path());
        return;
      }
    } catch (IOException e) {
      // Treat the file as a separate message; reading it will report the error.
    }
    files.put(other.path().getParent().getFileName() + "/" + other.name(), other);
  }
}
