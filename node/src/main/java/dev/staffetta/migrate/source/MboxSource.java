package dev.staffetta.migrate.source;

import dev.staffetta.migrate.FolderInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * One mbox file, which is the INBOX, or a directory of them as Dovecot, Thunderbird and Apple Mail
 * keep it.
 */
public final class MboxSource implements MailSource {
  private static final Pattern NOT_MAIL =
      Pattern.compile("\\..*|.*\\.(msf|dat|lock|json|html|plist)|table_of_contents");

  private final Path path;
  private final MboxQuoting quoting;
  private final Consumer<String> notices;

  public MboxSource(Path path, MboxQuoting quoting, Consumer<String> notices) {
    this.path = path;
    this.quoting = quoting;
    this.notices = notices;
  }

  @Override
  public List<Folder> folders() throws IOException {
    Path root = SourceFiles.root(path);
    if (!Files.isDirectory(root)) {
      if (!SourceFiles.isFile(root) || !MboxFolder.isMbox(root)) {
        throw new IOException(
            path + " is not an mbox file: it must be uncompressed and begin with 'From '");
      }
      Opener opener = () -> new MboxFolder(root, quoting).list(Optional.empty());
      return List.of(
          new Folder(
              List.of("INBOX"),
              Optional.empty(),
              Optional.empty(),
              Files.size(root),
              Optional.of(opener)));
    }
    if (SourceFiles.isDirectory(root.resolve("cur"))
        && SourceFiles.isDirectory(root.resolve("new"))) {
      throw new IOException(path + " is a Maildir; use 'staffetta import maildir'");
    }
    FileFolders folders = new FileFolders(root, root.resolve(".subscriptions"), '/');
    addChildren(folders, root, "", List.of());
    if (folders.isEmpty()) {
      throw new IOException(path + " holds no mbox file");
    }
    return folders.all();
  }

  private void addChildren(FileFolders folders, Path directory, String prefix, List<String> parent)
      throws IOException {
    for (SourceFiles.Entry entry : SourceFiles.list(directory, notices)) {
      String name = entry.name();
      if (NOT_MAIL.matcher(name).matches()) {
        continue;
      }
      List<String> levels = new ArrayList<>(parent);
      // Apple Mail keeps the folder A in A.mbox/mbox.
      if (!(name.equals("mbox") && prefix.endsWith(".mbox/"))) {
        levels.add(SourceText.folderName(name.replaceFirst("\\.(mbox|sbd)$", "")));
      }
      try {
        if (entry.attributes().isDirectory()) {
          if (levels.size() <= SourceFiles.MAX_DEPTH) {
            addChildren(folders, entry.path(), prefix + name + "/", levels);
          }
        } else if (MboxFolder.isMbox(entry.path())) {
          Optional<FolderInfo> exported = folders.exported(prefix + name);
          folders.add(
              levels,
              exported,
              entry.attributes().size(),
              () -> new MboxFolder(entry.path(), quoting).list(exported));
        } else {
          notices.accept(entry.path() + " does not begin with 'From ', and is left out");
        }
      } catch (IOException e) {
        folders.addUnreadable(levels, e);
      }
    }
  }
}
