package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Accounts for the files below a source's directory that are not imported. One that may hold mail
 * is a problem, which fails the import. Any other is named in a notice. Used by one thread.
 */
final class UnreadFiles {
  private static final int MAX_NAMES_IN_A_LINE = 50;
  private static final int MAX_SEARCHED_BYTES = 1024 * 1024;

  /** Matches index and lock files of mail software, and metadata files of desktops. */
  private static final Pattern INDEX_FILE =
      Pattern.compile(
          "dovecot\\.(index|list\\.index|mailbox\\.log).*|dovecot-uidvalidity.*|.*\\.lock"
              + "|dovecot-acl-list|maildirfolder|maildirsize|table_of_contents|Info\\.plist"
              + "|\\.DS_Store|Thumbs\\.db|desktop\\.ini");

  /** Matches documents, whose content can look like an archive or like header fields. */
  private static final Pattern DOCUMENT_FILE =
      Pattern.compile("(?i).*\\.(msf|html?|json|sieve|svbin|docx?|xlsx?|pptx?|od[tsp])");

  private static final Pattern MAIL_FIELD =
      Pattern.compile("(?im)^(From:?|Date:|Received:|Message-ID:|Subject:) ");

  private record Group(Path directory, String reason, boolean isProblem) {}

  private final Path root;
  private final Map<Group, List<String>> fileNamesByGroup = new LinkedHashMap<>();

  UnreadFiles(Path root) {
    this.root = root;
  }

  /** The files and directories in a directory. Links and special files are accounted for. */
  List<SourceFiles.Entry> list(Path directory) throws IOException {
    List<SourceFiles.Entry> entries = new ArrayList<>();
    for (SourceFiles.Entry entry : SourceFiles.list(directory)) {
      if (entry.attributes().isSymbolicLink()) {
        addLink(entry.path());
      } else if (entry.attributes().isOther()) {
        passOver(entry.path(), "it is not a regular file");
      } else {
        entries.add(entry);
      }
    }
    return entries;
  }

  private void addLink(Path link) {
    boolean isMailName = !isNamedAsOther(link.getFileName().toString());
    boolean losesMail;
    try {
      Path target = link.toRealPath();
      losesMail = !target.startsWith(root) && (Files.isDirectory(target) || isMailName);
    } catch (IOException e) {
      losesMail = isMailName;
    }
    if (losesMail) {
      addProblem(
          link, "it is a symbolic link, which is not followed; import its target separately");
    } else {
      passOver(link, "it is a symbolic link, which is not followed");
    }
  }

  /** Whether a file of this name is not expected to hold mail. */
  private static boolean isNamedAsOther(String name) {
    return INDEX_FILE.matcher(name).matches() || DOCUMENT_FILE.matcher(name).matches();
  }

  /**
   * Classifies an unread file by its content.
   *
   * @param isExpected whether its name and location suggest mail
   */
  void add(SourceFiles.Entry file, boolean isExpected) {
    if (INDEX_FILE.matcher(file.name()).matches()) {
      return;
    }
    try {
      Optional<String> reason =
          DOCUMENT_FILE.matcher(file.name()).matches()
              ? Optional.empty()
              : whyUnread(file.path(), isExpected);
      if (reason.isPresent()) {
        addProblem(file.path(), reason.get());
      } else {
        passOver(file.path(), "it holds no mail");
      }
    } catch (IOException e) {
      addProblem(file.path(), SourceText.reason(e));
    }
  }

  /** Explains why a file with mail cannot be read by this command; empty if it holds no mail. */
  static Optional<String> whyUnread(Path file, boolean isExpected) throws IOException {
    try (DecodedFile decoded = DecodedFile.open(file)) {
      String start = decoded.start();
      Optional<ForeignFormat> foreign = ForeignFormat.of(start);
      if (foreign.isPresent()) {
        return Optional.of(foreign.get().reason());
      }
      if (MboxSeparator.beginsFile(start)) {
        return Optional.of("it is an mbox file; use 'staffetta import mbox'");
      }
      if (HeaderHeuristic.score(start) >= 2) {
        return Optional.of("it is a message without a 'From ' line; use 'staffetta import eml'");
      }
      String text = new String(decoded.stream().readNBytes(MAX_SEARCHED_BYTES), ISO_8859_1);
      if (MAIL_FIELD.matcher(text).results().skip(1).findAny().isPresent()) {
        return Optional.of(
            "it has header fields, but begins neither with a 'From ' line nor with a header;"
                + " remove what precedes the first message");
      }
      return Optional.of("it begins neither with a 'From ' line nor with a header")
          .filter(reason -> isExpected && !text.isBlank());
    }
  }

  void passOver(Path path, String reason) {
    add(path, reason, false);
  }

  void addProblem(Path path, String reason) {
    add(path, reason, true);
  }

  void addTooDeep(Path directory) {
    addProblem(directory, "it is more than " + SourceFiles.MAX_DEPTH + " levels deep");
  }

  private void add(Path path, String reason, boolean isProblem) {
    fileNamesByGroup
        .computeIfAbsent(new Group(path.getParent(), reason, isProblem), group -> new ArrayList<>())
        .add(path.getFileName().toString());
  }

  void report(Consumer<String> notices) {
    lines(false).forEach(notices);
  }

  List<String> problems() {
    return lines(true);
  }

  /** The failure of a source without any folder, with the likely cause. */
  IOException nothingFound(String message) {
    return new IOException(
        message + problems().stream().findFirst().map(first -> ". " + first).orElse(""));
  }

  private List<String> lines(boolean isProblem) {
    return fileNamesByGroup.entrySet().stream()
        .filter(entry -> entry.getKey().isProblem() == isProblem)
        .map(entry -> line(entry.getKey(), entry.getValue()))
        .toList();
  }

  private static String line(Group group, List<String> fileNamesByGroup) {
    int more = fileNamesByGroup.size() - MAX_NAMES_IN_A_LINE;
    return group.directory()
        + "/"
        + fileNamesByGroup.get(0)
        + (group.isProblem() ? " is not imported: " : " is left out: ")
        + group.reason()
        + (fileNamesByGroup.size() == 1
            ? ""
            : ". Likewise "
                + String.join(
                    ", ",
                    fileNamesByGroup.subList(
                        1, Math.min(fileNamesByGroup.size(), MAX_NAMES_IN_A_LINE)))
                + (more > 0 ? " and " + more + " more" : ""));
  }
}
