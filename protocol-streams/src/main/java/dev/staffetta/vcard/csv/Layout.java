package dev.staffetta.vcard.csv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.staffetta.csv.CsvRows;
import dev.staffetta.csv.CsvSyntax;
import dev.staffetta.csv.TextBlocks;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * How a file is to be read, found by trying which way recognizes the most headers.
 *
 * @param headerLine 0 if the file has no header
 */
record Layout(Charset charset, char separator, int headerLine, List<String> headers, int score) {
  static final int MAX_COLUMNS = 500;
  private static final int SAMPLE_BYTES = 32 << 10;
  private static final int MAX_TITLE_ROWS = 12;
  private static final int MAX_HEADER_LENGTH = 80;
  private static final CharMatcher INVISIBLE =
      CharMatcher.anyOf("\uFEFF\u200b\u001a\0").precomputed();
  private static final Pattern DATA = Pattern.compile("@|\\d[\\d -]{5}");
  private static final List<String> LEGACY_CHARSETS =
      List.of("windows-1252", "windows-1255", "windows-1256", "x-MacRoman", "IBM850");

  /** The encoding, if the bytes prove it. */
  static Optional<Charset> unicodeOf(ByteString file) {
    String start = file.take(400).decodeString(ISO_8859_1);
    int zero = start.indexOf('\0');
    if (start.startsWith("\u00ff\u00fe") || start.startsWith("\u00fe\u00ff")) {
      return Optional.of(
          zero == 2 && start.startsWith("\0", 3)
              ? Charset.forName("UTF-32")
              : StandardCharsets.UTF_16);
    }
    if (zero >= 0 && zero < 100 && !start.contains("\0\0")) {
      return Optional.of(zero % 2 == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
    }
    return isUtf8(file) || start.startsWith("\u00ef\u00bb\u00bf")
        ? Optional.of(UTF_8)
        : Optional.empty();
  }

  static Layout detect(ByteString file, Optional<Charset> known, Charset likely) {
    List<Charset> charsets =
        known
            .map(List::of)
            .orElseGet(
                () ->
                    Stream.concat(
                            Stream.of(likely),
                            LEGACY_CHARSETS.stream()
                                .filter(Charset::isSupported)
                                .map(Charset::forName))
                        .distinct()
                        .toList());
    Layout best = new Layout(charsets.get(0), ',', 0, List.of(), 0);
    for (Charset charset : charsets) {

      for (char separator : Lists.charactersOf(CsvSyntax.SEPARATORS)) {
        boolean isAfterData = false;
        for (CsvRows.Row row :
            Streams.stream(rowsOf(file.take(SAMPLE_BYTES), charset, separator))
                .limit(MAX_TITLE_ROWS)
                .toList()) {
          Layout candidate = withHeader(charset, separator, row, isAfterData);
          best = candidate.score > best.score ? candidate : best;
          isAfterData |=
              row.text().contains("@")
                  || row.cells().stream().filter(cell -> !cell.isEmpty()).count() > 1;
        }
      }
    }
    return best;
  }

  static CsvRows rowsOf(ByteString file, Charset charset, char separator) {
    return new CsvRows(
        Iterators.concat(
            Iterators.transform(
                new TextBlocks(file, charset, CsvRows.MAX_SCANNED_LENGTH),
                block -> INVISIBLE.removeFrom(block).lines().iterator())),
        file.size(),
        separator);
  }

  private static boolean isUtf8(ByteString file) {
    try (Reader text = new InputStreamReader(file.asInputStream(), UTF_8.newDecoder())) {
      text.transferTo(Writer.nullWriter());
      return true;
    } catch (IOException malformed) {
      return false;
    }
  }

  /** Below what may be data, a header must be beyond doubt. */
  private static Layout withHeader(
      Charset charset, char separator, CsvRows.Row row, boolean isAfterData) {
    List<String> cells =
        row.cells().stream()
            .limit(MAX_COLUMNS)
            .map(cell -> Ascii.truncate(cell, MAX_HEADER_LENGTH, ""))
            .toList();
    int filled = (int) cells.stream().filter(cell -> !cell.isEmpty()).count();
    boolean isData = DATA.matcher(row.text()).find();
    int known =
        isData
            ? 0
            : (int)
                Column.ofHeaders(cells).stream()
                    .filter(column -> !column.equals(Column.UNKNOWN))
                    .count();
    if (isAfterData && known < 2) {
      return new Layout(charset, separator, 0, List.of(), 0);
    }
    return isData || (known == 0 && filled < 2)
        ? new Layout(charset, separator, 0, List.of(), filled)
        : new Layout(charset, separator, row.line(), cells, known * MAX_COLUMNS + filled);
  }
}
