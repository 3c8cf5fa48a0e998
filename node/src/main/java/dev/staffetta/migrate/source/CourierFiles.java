package dev.staffetta.migrate.source;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files in which Courier keeps keywords, POP3 unique-ids and subscriptions of a Maildir. */
final class CourierFiles {
  static final String UIDS = "courierimapuiddb";
  static final String KEYWORDS = "courierimapkeywords";
  static final String UIDLS = "courierpop3dsizelist";
  static final String SUBSCRIPTIONS = "courierimapsubscribed";

  private static final String KEYWORD_LIST = ":list";
  private static final Pattern NUMBERED_UPDATE = Pattern.compile("\\.(\\d{1,18})\\.(.+)");
  private static final Pattern KEYWORD_LINE = Pattern.compile("([^:]+):([\\d ]*)");
  private static final Pattern UIDL_HEAD = Pattern.compile("/[123] \\d+( \\d+)?\\s*");

  /**
   * Matches a line of the UIDL file: a file name, its size, its number, and in later versions a
   * validity and a UTF-8 mark.
   */
  private static final Pattern UIDL_LINE =
      Pattern.compile("(.+) \\d+ (\\d{1,18})(?::(\\d{1,18}))?(?::\\d+)?");

  private static final Pattern SIZE_LINE = Pattern.compile("(.+) \\d+");
  private static final Pattern UIDL_ESCAPED = Pattern.compile("[^!-~]|['\"+]");
  private static final Pattern PERSONAL_FOLDER = Pattern.compile("(?i)INBOX(?:\\.(.+))?");

  private CourierFiles() {}

  /**
   * Reads the keywords by base name, as Courier's README.imapkeywords describes. A message's update
   * file replaces its line in the list; among several, the unnumbered one is the latest, otherwise
   * the one with the highest number. The updates are read first, since Courier moves them into the
   * list.
   */
  static Map<String, List<String>> keywords(Path folder, Consumer<String> notices)
      throws IOException {
    Path directory = folder.resolve(KEYWORDS);
    Map<String, List<String>> keywords = new HashMap<>();
    if (!SourceFiles.isDirectory(directory)) {
      return keywords;
    }
    List<SourceFiles.Entry> updates = new ArrayList<>(SourceFiles.list(directory));
    updates.removeIf(entry -> entry.name().equals(KEYWORD_LIST));
    updates.sort(Comparator.comparingLong(CourierFiles::updateNumber));
    for (SourceFiles.Entry update : updates) {
      keywords.put(
          NUMBERED_UPDATE.matcher(update.name()).replaceFirst("$2"),
          SourceFiles.lines(update.path()).stream()
              .filter(line -> !line.isEmpty())
              .map(SourceText::text)
              .toList());
    }
    listedKeywords(directory.resolve(KEYWORD_LIST), notices).forEach(keywords::putIfAbsent);
    return keywords;
  }

  private static long updateNumber(SourceFiles.Entry update) {
    Matcher numbered = NUMBERED_UPDATE.matcher(update.name());
    return numbered.matches() ? Long.parseLong(numbered.group(1)) : Long.MAX_VALUE;
  }

  /**
   * The list has a keyword on each line, an empty line, and then lines such as {@code file:0 2}.
   */
  private static Map<String, List<String>> listedKeywords(Path file, Consumer<String> notices)
      throws IOException {
    List<String> lines = SourceFiles.lines(file);
    List<String> names = lines.stream().takeWhile(line -> !line.isEmpty()).toList();
    Map<String, List<String>> keywords = new HashMap<>();
    boolean isDamaged = !names.isEmpty() && names.size() == lines.size();
    for (String line : lines.subList(names.size(), lines.size())) {
      Matcher entry = KEYWORD_LINE.matcher(line);
      if (!entry.matches()) {
        isDamaged |= !line.isEmpty();
        continue;
      }
      List<String> messageKeywords = new ArrayList<>();
      for (String index : Splitter.on(' ').omitEmptyStrings().split(entry.group(2))) {
        if (index.length() < 10 && Integer.parseInt(index) < names.size()) {
          messageKeywords.add(SourceText.text(names.get(Integer.parseInt(index))));
        } else {
          isDamaged = true;
        }
      }
      keywords.put(entry.group(1), messageKeywords);
    }
    if (isDamaged) {
      notices.accept(file + " is damaged, so some keywords may be missing");
    }
    return keywords;
  }

  /** The unique-ids that Courier's POP3 server has given out, by base name. */
  static Map<String, String> uidls(Path folder, Consumer<String> notices) throws IOException {
    Path file = folder.resolve(UIDLS);
    List<String> lines = SourceFiles.lines(file);
    Map<String, String> uidls = new HashMap<>();
    boolean hasHead = !lines.isEmpty() && lines.get(0).startsWith("/");
    if (hasHead && !UIDL_HEAD.matcher(lines.get(0)).matches()) {
      notices.accept(file + " is of an unknown version, so the messages get new POP3 UIDLs");
      return uidls;
    }
    boolean isDamaged = false;
    for (String line : lines.subList(hasHead ? 1 : 0, lines.size())) {
      Matcher entry = (hasHead ? UIDL_LINE : SIZE_LINE).matcher(line);
      if (entry.matches()) {
        String name = DovecotUidList.baseName(entry.group(1));
        uidls.put(name, hasHead ? uidl(name, entry) : nameAsUidl(name));
      } else {
        isDamaged |= !line.isEmpty();
      }
    }
    if (isDamaged) {
      notices.accept(file + " is damaged, so some messages get new POP3 UIDLs");
    }
    return uidls;
  }

  /** Builds a message's UIDL in the format of the Courier version that first listed it. */
  private static String uidl(String name, Matcher entry) {
    long number = Long.parseLong(entry.group(2));
    long validity = entry.group(3) == null ? 0 : Long.parseLong(entry.group(3));
    return number == 0 ? nameAsUidl(name) : "UID" + number + (validity == 0 ? "" : "-" + validity);
  }

  private static String nameAsUidl(String name) {
    return UIDL_ESCAPED
        .matcher(name)
        .replaceAll(one -> String.format(Locale.ROOT, "+%02X", (int) one.group().charAt(0)));
  }

  /** The levels of the subscribed names, without the prefix {@code INBOX.}. */
  static List<List<String>> subscriptions(Path file, Consumer<String> notices) throws IOException {
    List<List<String>> names = new ArrayList<>();
    for (String line : SourceFiles.lines(file)) {
      Matcher personal = PERSONAL_FOLDER.matcher(line);
      if (personal.matches()) {
        names.add(FileFolders.levels(personal.group(1) == null ? "INBOX" : personal.group(1), '.'));
      } else if (!line.isEmpty()) {
        notices.accept(
            "the subscription to '" + SourceText.folderName(line) + "' is left out: it is shared");
      }
    }
    return names;
  }
}
