package dev.staffetta.migrate.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import dev.staffetta.migrate.archive.MaildirFlags;
import dev.staffetta.migrate.source.MailSource.Item;
import dev.staffetta.model.MessageOriginal;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** One directory of a Maildir. A message's date is its file's modification time, as in Dovecot. */
final class MaildirFolder implements MailSource.ItemReader {
  /** How files begin that Dovecot's plugins wrote: mail_crypt, bzip2, xz, LZ4 and Zstandard. */
  private static final Pattern ENCODED =
      Pattern.compile("CRYPTED\\x03|BZh\\d1AY|\\xFD7zXZ|Dovecot-LZ4|\\x28\\xB5\\x2F\\xFD");

  private final Path directory;
  private final Consumer<String> notices;

  /** By name without flags. */
  private final Map<String, Path> files = new HashMap<>();

  MaildirFolder(Path directory, Consumer<String> notices) {
    this.directory = directory;
    this.notices = notices;
  }

  MailSource.Listing list(long highestModseq) throws IOException {
    Map<String, SourceFiles.Entry> entries = scan(notices);
    DovecotUidList uids = uidList();
    Map<Long, List<String>> keywords = numberedWords("dovecot-keywords");
    Map<Long, List<String>> moreKeywords = numberedWords(MaildirFlags.MORE_KEYWORDS_FILE);
    List<Item> items = new ArrayList<>();
    entries.forEach(
        (name, file) -> {
          Optional<DovecotUidList.Entry> known = Optional.ofNullable(uids.entries().get(name));
          long uid = known.map(DovecotUidList.Entry::uid).orElse(0L);
          Set<String> flags = flags(file.name().substring(name.length()), keywords);
          flags.addAll(moreKeywords.getOrDefault(uid, List.of()));
          long fingerprint =
              Hashing.farmHashFingerprint64()
                  .hashString(name + "/" + file.attributes().size(), ISO_8859_1)
                  .asLong();
          items.add(
              new Item(
                  new MessageOriginal(
                      uids.uidValidity(),
                      uid,
                      fingerprint,
                      file.attributes().lastModifiedTime().toInstant(),
                      flags,
                      known.flatMap(DovecotUidList.Entry::uidl)),
                  name));
        });
    items.sort(
        Comparator.comparing((Item item) -> item.original().uid() == 0)
            .thenComparing(item -> item.original().uid())
            .thenComparing(item -> item.original().internalDate())
            .thenComparing(Item::location));
    return new MailSource.Listing(
        uids.uidValidity(),
        uids.uidNext(),
        highestModseq,
        items,
        Optional.of(UidlFormat.DOVECOT)
            .filter(format -> SourceFiles.isFile(directory.resolve("dovecot-uidlist"))),
        this);
  }

  /** Files move from new to cur, so one that moves meanwhile is seen twice rather than never. */
  private Map<String, SourceFiles.Entry> scan(Consumer<String> problems) throws IOException {
    Map<String, SourceFiles.Entry> entries = new HashMap<>();
    for (Path part : List.of(directory.resolve("new"), directory.resolve("cur"))) {
      if (SourceFiles.isDirectory(part)) {
        for (SourceFiles.Entry entry : SourceFiles.list(part, problems)) {
          if (entry.attributes().isRegularFile() && !entry.name().startsWith(".")) {
            entries.put(DovecotUidList.baseName(entry.name()), entry);
          }
        }
      }
    }
    files.clear();
    entries.forEach((name, entry) -> files.put(name, entry.path()));
    return entries;
  }

  private DovecotUidList uidList() throws IOException {
    for (String name : List.of("dovecot-uidlist", "courierimapuiddb")) {
      List<String> lines = SourceFiles.lines(directory.resolve(name));
      if (!lines.isEmpty()) {
        Optional<DovecotUidList> list = DovecotUidList.parse(lines);
        if (list.isPresent()) {
          return list.get();
        }
        notices.accept(directory.resolve(name) + " is damaged, so the messages get new UIDs");
      }
    }
    return DovecotUidList.NONE;
  }

  private Map<Long, List<String>> numberedWords(String file) throws IOException {
    Map<Long, List<String>> words = new HashMap<>();
    for (String line : SourceFiles.lines(directory.resolve(file))) {
      List<String> fields = Splitter.on(' ').splitToList(SourceText.text(line));
      words.putIfAbsent(SourceText.number(fields.get(0)), fields.subList(1, fields.size()));
    }
    return words;
  }

  /**
   * @param info such as {@code :2,FSa}
   */
  private static Set<String> flags(String info, Map<Long, List<String>> keywords) {
    Set<String> flags = new HashSet<>();
    for (int i = 3; info.startsWith("2,", 1) && i < info.length() && info.charAt(i) != ','; i++) {
      char letter = info.charAt(i);
      if (MaildirFlags.SYSTEM.containsKey(letter)) {
        flags.add(MaildirFlags.SYSTEM.get(letter));
      } else if (letter == 'P') {
        flags.add("$Forwarded");
      } else if (letter >= 'a' && letter <= 'z') {
        flags.addAll(keywords.getOrDefault((long) (letter - 'a'), List.of()));
      }
    }
    return flags;
  }

  @Override
  public void read(List<Item> items, boolean headerOnly, MailSource.ItemSink sink) {
    for (Item item : items) {
      try (InputStream in = decoded(open(item.location()))) {
        sink.accept(item, out -> in.transferTo(new CrlfOutputStream(out)));
      } catch (IOException e) {
        sink.skip(item, SourceText.reason(e));
      }
    }
  }

  /** The old server renames a file when its flags change. */
  private InputStream open(String name) throws IOException {
    if (files.containsKey(name) && !SourceFiles.isFile(files.get(name))) {
      scan(problem -> {});
    }
    if (!files.containsKey(name)) {
      throw new IOException("it was deleted during the import");
    }
    return SourceFiles.open(files.get(name));
  }

  private static InputStream decoded(InputStream file) throws IOException {
    InputStream in = new BufferedInputStream(file);
    try {
      in.mark(16);
      String start = new String(in.readNBytes(16), ISO_8859_1);
      in.reset();
      if (ENCODED.matcher(start).lookingAt()) {
        throw new IOException(
            "Dovecot has encrypted or compressed it; use 'staffetta import imap'");
      }
      return start.indexOf(0x1f) == 0 && start.indexOf(0x8b) == 1 ? new GZIPInputStream(in) : in;
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }
}
