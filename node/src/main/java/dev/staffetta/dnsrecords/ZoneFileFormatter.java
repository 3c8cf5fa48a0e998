package dev.staffetta.dnsrecords;

import java.util.ArrayList;
import java.util.List;

/** Formats DNS records for a zone file. */
public final class ZoneFileFormatter {
  private ZoneFileFormatter() {}

  /**
   * Lines to paste into the zone of a domain. What belongs elsewhere stands behind, as comments: a
   * name server refuses a zone with others' names in it.
   */
  public static List<String> format(String domain, List<ExpectedRecordSet> records) {
    List<String> lines = new ArrayList<>();
    records.stream().filter(one -> isBelow(one.name(), domain)).forEach(one -> add(lines, "", one));
    List<ExpectedRecordSet> others =
        records.stream().filter(one -> !isBelow(one.name(), domain)).toList();
    if (!others.isEmpty()) {
      lines.add("; In other zones:");
      others.forEach(one -> add(lines, "; ", one));
    }
    return lines;
  }

  private static void add(List<String> lines, String before, ExpectedRecordSet records) {
    if (records.data().isEmpty()) {
      lines.add("; " + records.name() + ": " + records.why());
      return;
    }
    List<String> written = records.lines();
    String comment = "; " + records.why();
    // One for several of a kind, but not where others stand between them.
    boolean isSaid =
        lines.stream().filter(ZoneFileFormatter::isComment).reduce((one, next) -> next).stream()
            .anyMatch(comment::equals);
    if (!isSaid) {
      lines.add(comment);
    }
    written.forEach(line -> lines.add(before + line));
  }

  private static boolean isComment(String line) {
    return line.startsWith("; ") && !line.contains(" IN ");
  }

  private static boolean isBelow(String name, String domain) {
    return name.equals(domain) || name.endsWith("." + domain);
  }
}
