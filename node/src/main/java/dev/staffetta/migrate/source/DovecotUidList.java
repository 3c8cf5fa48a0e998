package dev.staffetta.migrate.source;

import com.google.common.base.Splitter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The file {@code dovecot-uidlist} in versions 1 and 3. Courier's {@code courierimapuiddb} is like
 * version 1.
 *
 * @param uidValidity 0 if the folder has no such file
 * @param entries by file name without its flags
 */
record DovecotUidList(long uidValidity, long uidNext, Map<String, Entry> entries) {
  static final DovecotUidList NONE = new DovecotUidList(0, 0, Map.of());

  record Entry(long uid, Optional<String> uidl) {}

  /**
   * Parses the file, ignoring lines that are damaged or out of order; empty if the header line is
   * damaged.
   */
  static Optional<DovecotUidList> parse(List<String> lines) {
    List<String> head = Splitter.on(' ').splitToList(lines.get(0));
    boolean isVersion1 = head.size() >= 3 && head.get(0).equals("1");
    long uidValidity = SourceText.uid(isVersion1 ? head.get(1) : field(head, 'V').orElse(""));
    long uidNext = SourceText.uid(isVersion1 ? head.get(2) : field(head, 'N').orElse(""));
    if (uidValidity == 0) {
      return Optional.empty();
    }
    Map<String, Entry> entries = new HashMap<>();
    long last = 0;
    for (String line : lines.subList(1, lines.size())) {
      String separator = isVersion1 ? " " : " :";
      int end = line.indexOf(separator);
      List<String> fields = Splitter.on(' ').splitToList(line.substring(0, Math.max(0, end)));
      long uid = SourceText.uid(fields.get(0));
      if (uid > last) {
        last = uid;
        entries.put(
            baseName(line.substring(end + separator.length())), new Entry(uid, field(fields, 'P')));
      }
    }
    // Dovecot appends lines without updating the first one.
    return Optional.of(new DovecotUidList(uidValidity, Math.max(uidNext, last + 1), entries));
  }

  /** A file's name without its flags. On Windows they follow a semicolon or an exclamation mark. */
  static String baseName(String fileName) {
    for (String separator : List.of(":", ";2,", "!2,")) {
      if (fileName.contains(separator)) {
        return fileName.substring(0, fileName.indexOf(separator));
      }
    }
    return fileName;
  }

  private static Optional<String> field(List<String> fields, char letter) {
    return fields.stream()
        .filter(field -> field.indexOf(letter) == 0)
        .map(field -> field.substring(1))
        .findFirst();
  }
}
