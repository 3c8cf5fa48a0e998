package dev.staffetta.cli.terminal;

import dev.staffetta.node.ControlCharacterEscaper;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints rows in aligned columns. */
public final class TablePrinter {
  private final PrintWriter out;
  private final int[] columnWidths;

  /** The header row, until it is printed with the first rows; then empty. */
  private List<List<String>> heading;

  public TablePrinter(PrintWriter out, List<String> heading) {
    this.out = out;
    this.columnWidths = new int[heading.size()];
    this.heading = List.of(heading);
  }

  /**
   * Prints a whole table.
   *
   * @param rows all with the same number of columns; the first is the header row
   */
  public static void print(PrintWriter out, List<List<String>> rows) {
    new TablePrinter(out, rows.get(0)).add(rows.subList(1, rows.size()));
  }

  /** Prints some more rows. A column is as wide as its widest cell so far. */
  public void add(List<List<String>> newRows) {
    List<List<String>> rows = new ArrayList<>(heading);
    newRows.forEach(row -> rows.add(row.stream().map(ControlCharacterEscaper::escape).toList()));
    heading = List.of();
    for (List<String> row : rows) {
      for (int column = 0; column < columnWidths.length; column++) {
        columnWidths[column] = Math.max(columnWidths[column], row.get(column).length());
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < columnWidths.length; column++) {
        String cell = row.get(column);
        line.append(cell).append(" ".repeat(columnWidths[column] - cell.length() + 2));
      }
      out.println(line.toString().stripTrailing());
    }
  }
}
