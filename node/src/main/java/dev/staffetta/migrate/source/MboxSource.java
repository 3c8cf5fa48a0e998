package dev.staffetta.migrate.source;

import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.migrate.archive.Manifest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * One mbox file, which is the INBOX, or a directory of them as Dovecot, Thunderbird and Apple Mail
 * keep it. Files of Google Takeout are sorted into folders by their labels.
 */
public final class MboxSource implements MailSource {
  private static final String SUBSCRIPTIONS = ".subscriptions";
  private static final Set<String> CONTROL_FILES = Set.of(SUBSCRIPTIONS, Manifest.FILE);

  /** A file with a matching name counts as a folder only if it has messages. */
  private static final Pattern NOT_A_FOLDER_NAME =
      Pattern.compile("\\..*|.*\\.(msf|dat|lock|json|html|plist)|table_of_contents");

  /**
   * Matches likely mbox file names. It excludes "._name" files, in which macOS stores attributes on
   * other file systems and in archives.
   */
  private static final Pattern MBOX_NAME =
      Pattern.compile("(?i)(?!\\._)([^.]+|.*\\.(mbox|mbx))(\\.gz)?");

  /** Dovecot's indexes, and the copies that Thunderbird makes for a desktop's search. */
  private static final Pattern INDEX_DIRECTORY = Pattern.compile("\\.imap|.*\\.mozmsgs");

  /**
   * How to read the files.
   *
   * @param inbox the target folder for a single file, or for Gmail's inbox
   * @param labels meanings of Gmail's own labels, in addition to the built-in ones
   */
  public record Options(MboxQuoting quoting, String inbox, Map<String, GmailLabel> labels) {}

  private final Path path;
  private final Options options;
  private final ImportHistory history;
  private final Consumer<String> noticePrinter;
  private final MboxChannels channels;
  private final GmailLabelParser labelParser;
  private final List<String> problems = new ArrayList<>();
  private boolean hasTakeoutFiles;

  public MboxSource(
      Path path, Options options, ImportHistory history, Consumer<String> noticePrinter) {
    this.path = path;
    this.options = options;
    this.history = history;
    this.noticePrinter = noticePrinter;
    this.channels = new MboxChannels(noticePrinter);
    this.labelParser = new GmailLabelParser(options.labels());
  }

  @Override
  public String name() {
    return path.toAbsolutePath().normalize().toString();
  }

  @Override
  public List<Folder> folders() throws IOException {
    Path root = SourceFiles.root(path);
    channels.close();
    problems.clear();
    // These folders replace those of an earlier call.
    CommandHeap.ofProcess().release();
    TakeoutFolders takeout = new TakeoutFolders(options.inbox(), labelParser, noticePrinter);
    List<Folder> folders =
        Files.isDirectory(root) ? foldersOfDirectory(root, takeout) : foldersOfFile(root, takeout);
    problems.addAll(takeout.problems());
    hasTakeoutFiles = takeout.hasFiles();
    return folders;
  }

  private List<Folder> foldersOfDirectory(Path root, TakeoutFolders takeout) throws IOException {
    if (SourceFiles.isDirectory(root.resolve("cur"))
        && SourceFiles.isDirectory(root.resolve("new"))) {
      throw new IOException(path + " is a Maildir; use 'staffetta import maildir'");
    }
    FileFolders folders = new FileFolders(root);
    folders.readSubscriptions(root.resolve(SUBSCRIPTIONS), '/');
    UnreadFiles unread = new UnreadFiles(root);
    new Walk(folders, takeout, unread).addChildren(root, "", List.of());
    takeout.addTo(folders, history);
    if (folders.isEmpty() && takeout.problems().isEmpty()) {
      throw unread.nothingFound(path + " holds no mbox file");
    }
    unread.report(noticePrinter);
    problems.addAll(unread.problems());
    return folders.all();
  }

  private List<Folder> foldersOfFile(Path file, TakeoutFolders takeout) throws IOException {
    if (!SourceFiles.isFile(file)) {
      throw new IOException(path + " is not a regular file; save its content to one");
    }
    String start = start(file);
    if (!isMbox(file, start)) {
      throw new IOException(
          path
              + " is not an mbox file: "
              + UnreadFiles.whyUnread(file, true).orElse("it is blank"));
    }
    FileFolders folders = new FileFolders();
    MboxStatus first = MboxStatus.ofFirst(start);
    if (first.hasGmailId() || first.hasOnlyLabels()) {
      takeout.addFile(mbox(file), List.of("INBOX"));
    } else {
      add(folders, SourceFiles.entry(file), List.of("INBOX"), Optional.empty());
    }
    takeout.addTo(folders, history);
    return folders.all();
  }

  @Override
  public boolean usesLocalNames() {
    return hasTakeoutFiles;
  }

  @Override
  public List<String> problems() {
    return problems;
  }

  @Override
  public void close() throws IOException {
    channels.close();
  }

  private static String start(Path file) throws IOException {
    try (DecodedFile decoded = DecodedFile.open(file)) {
      return decoded.start();
    } catch (IOException e) {
      throw new IOException("cannot read " + file + ": " + SourceText.reason(e), e);
    }
  }

  /** A blank file is an mbox without messages. */
  private static boolean isMbox(Path file, String start) throws IOException {
    return MboxSeparator.beginsFile(start)
        || (start.isBlank() && UnreadFiles.whyUnread(file, true).isEmpty());
  }

  private MboxFile mbox(Path file) {
    return new MboxFile(file, options.quoting(), channels, noticePrinter);
  }

  private void add(
      FileFolders folders,
      SourceFiles.Entry file,
      List<String> levels,
      Optional<FolderInfo> exported) {
    folders.add(
        levels,
        exported,
        file.attributes().size(),
        () -> new MboxFolder(mbox(file.path()), labelParser).list(exported));
  }

  /** Finds the mbox files below a directory. */
  private final class Walk {
    private final FileFolders folders;
    private final TakeoutFolders takeout;
    private final UnreadFiles unread;

    Walk(FileFolders folders, TakeoutFolders takeout, UnreadFiles unread) {
      this.takeout = takeout;
      this.folders = folders;
      this.unread = unread;
    }

    void addChildren(Path directory, String prefix, List<String> parent) throws IOException {
      for (SourceFiles.Entry entry : unread.list(directory)) {
        String name = entry.name();
        if (prefix.isEmpty() && (CONTROL_FILES.contains(name) || folders.isAccountData(name))) {
          continue;
        }
        List<String> levels = levels(entry, parent);
        try {
          if (!entry.attributes().isDirectory()) {
            addFile(entry, prefix + name, levels);
          } else if (INDEX_DIRECTORY.matcher(name).matches()) {
            unread.passOver(entry.path(), "it is an index");
          } else if (levels.size() > SourceFiles.MAX_DEPTH) {
            unread.addTooDeep(entry.path());
          } else {
            addChildren(entry.path(), prefix + name + "/", levels);
          }
        } catch (IOException e) {
          folders.addUnreadable(levels, e);
        }
      }
    }

    /** Apple Mail keeps the folder A in A.mbox/mbox. */
    private List<String> levels(SourceFiles.Entry entry, List<String> parent) throws IOException {
      if (entry.name().equals("mbox") && entry.path().getParent().toString().endsWith(".mbox")) {
        // Release 0.2.0 named it "mbox" if it was given that very directory.
        return parent.isEmpty()
            ? List.of(history.fingerprints().containsKey("mbox") ? "mbox" : "INBOX")
            : parent;
      }
      List<String> levels = new ArrayList<>(parent);
      String name = entry.name();
      boolean isGzip =
          entry.attributes().isRegularFile()
              && name.endsWith(".gz")
              && DecodedFile.isGzip(entry.path());
      levels.add(
          SourceText.folderName(
              name.substring(0, name.length() - (isGzip ? ".gz".length() : 0))
                  .replaceFirst("\\.(mbox|sbd)$", "")));
      return levels;
    }

    private void addFile(SourceFiles.Entry file, String relative, List<String> levels)
        throws IOException {
      String name = file.name();
      String start = start(file.path());
      boolean isFolderName = !NOT_A_FOLDER_NAME.matcher(name).matches();
      if (MboxSeparator.beginsFile(start) && MboxStatus.ofFirst(start).hasGmailId()) {
        takeout.addFile(mbox(file.path()), levels);
      } else if (isMbox(file.path(), start) && (isFolderName || !start.isBlank())) {
        add(folders, file, levels, folders.exported(relative));
      } else if (!name.endsWith(".msf")) {
        unread.add(file, MBOX_NAME.matcher(name).matches());
      } else if (!hasMbox(file.path())) {
        unread.passOver(file.path(), "it is the index of a folder that Thunderbird has not stored");
      }
    }

    private static boolean hasMbox(Path index) {
      return Files.exists(
          Path.of(URI.create(index.toUri().toString().replaceFirst("\\.msf$", ""))));
    }
  }
}
