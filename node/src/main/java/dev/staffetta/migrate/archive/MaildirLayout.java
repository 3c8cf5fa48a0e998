package dev.staffetta.migrate.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.migrate.MessageInfo;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Maildir++ with Dovecot's control files, which hold UIDs, UIDLs, keywords and subscriptions. */
final class MaildirLayout implements ArchiveWriter.Layout {
  private final DirectoryTarget target;

  // The open folder's {@code dovecot-uidlist} file.
  private Optional<OutputStream> uidList = Optional.empty();
  private String folderPrefix = "";
  private final List<String> keywords = new ArrayList<>();
  private final StringBuilder overflowKeywords = new StringBuilder();

  MaildirLayout(DirectoryTarget target) {
    this.target = target;
  }

  @Override
  public String beginFolder(FolderInfo folder) throws IOException {
    String path = folder.name().equals("INBOX") ? "" : FileNames.maildir(folder.name());
    folderPrefix = path.isEmpty() ? "" : path + "/";
    for (String directory : List.of("cur", "new", "tmp")) {
      target.createDirectory(folderPrefix + directory);
    }
    if (!path.isEmpty()) {
      writeFile(folderPrefix + "maildirfolder", "");
    }
    uidList = Optional.of(target.create(folderPrefix + "dovecot-uidlist"));
    uidList
        .get()
        .write(("3 V" + folder.uidValidity() + " N" + folder.uidNext() + "\n").getBytes(UTF_8));
    return path;
  }

  @Override
  public OutputStream beginMessage(MessageInfo message) throws IOException {
    String name =
        Math.max(0, message.date())
            + ".R"
            + Long.toHexString(message.fingerprint())
            + "Q"
            + message.uid()
            + ".staffetta";
    String line =
        message.uid() + message.uidl().map(uidl -> " P" + uidl).orElse("") + " :" + name + "\n";
    uidList.orElseThrow().write(line.getBytes(UTF_8));
    String path = folderPrefix + "cur/" + name + ":2," + letters(message);
    return new FilterOutputStream(target.create(path)) {
      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        out.write(bytes, from, length);
      }

      @Override
      public void close() throws IOException {
        out.close();
        target.setDate(path, message.date());
      }
    };
  }

  private String letters(MessageInfo message) {
    SortedSet<Character> letters = new TreeSet<>();
    MaildirFlags.SYSTEM.forEach(
        (letter, flag) -> {
          if (message.flags().contains(flag)) {
            letters.add(letter);
          }
        });
    List<String> more = new ArrayList<>();
    for (String keyword :
        message.flags().stream().filter(flag -> !flag.startsWith("\\")).toList()) {
      if (!keywords.contains(keyword) && keywords.size() < MaildirFlags.KEYWORD_LETTERS) {
        keywords.add(keyword);
      }
      if (keywords.contains(keyword)) {
        letters.add((char) ('a' + keywords.indexOf(keyword)));
      } else {
        more.add(keyword);
      }
    }
    if (!more.isEmpty()) {
      overflowKeywords
          .append(message.uid())
          .append(' ')
          .append(String.join(" ", more))
          .append('\n');
    }
    return letters.stream().map(String::valueOf).collect(Collectors.joining());
  }

  @Override
  public void endFolder() throws IOException {
    if (uidList.isEmpty()) {
      return;
    }
    OutputStream ended = uidList.get();
    uidList = Optional.empty();
    ended.close();
    if (!keywords.isEmpty()) {
      writeFile(
          folderPrefix + "dovecot-keywords",
          IntStream.range(0, keywords.size())
              .mapToObj(i -> i + " " + keywords.get(i) + "\n")
              .collect(Collectors.joining()));
    }
    if (!overflowKeywords.isEmpty()) {
      writeFile(folderPrefix + MaildirFlags.MORE_KEYWORDS_FILE, overflowKeywords.toString());
    }
    keywords.clear();
    overflowKeywords.setLength(0);
  }

  @Override
  public void finish(List<FolderInfo> folders) throws IOException {
    writeFile(
        "subscriptions",
        folders.stream()
            .filter(folder -> folder.subscribed().orElse(false))
            .map(folder -> FileNames.maildirLevels(folder.name(), "\t") + "\n")
            .collect(Collectors.joining("", "V\t2\n\n", "")));
  }

  private void writeFile(String path, String text) throws IOException {
    try (OutputStream out = target.create(path)) {
      out.write(text.getBytes(UTF_8));
    }
  }
}
