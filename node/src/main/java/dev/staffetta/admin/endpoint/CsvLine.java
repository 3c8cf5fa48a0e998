package dev.staffetta.admin.endpoint;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes CSV (RFC 4180) that a spreadsheet shows as text, never as a formula. */
public final class CsvLine {
  public static final String MEDIA_TYPE = "text/csv; charset=UTF-8";

  private static final Pattern FORMULA =
      Pattern.compile("\\s*[=+\\-@\\uff1d\\uff0b\\uff0d\\uff20].*", Pattern.DOTALL);
  private static final Pattern PLAIN = Pattern.compile("[\\w.@-]*");

  private CsvLine() {}

  /** One row, without its line end. A cell that looks like a formula gets a leading apostrophe. */
  public static String of(List<String> cells) {
    return cells.stream()
        .map(cell -> FORMULA.matcher(cell).matches() ? "'" + cell : cell)
        .map(cell -> PLAIN.matcher(cell).matches() ? cell : '"' + cell.replace("\"", "\"\"") + '"')
        .collect(Collectors.joining(","));
  }
}
