package dev.staffetta.imap.grammar;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;

/** Parses dates in IMAP's formats (RFC 3501 9: date, date-time). */
final class ImapDateParser {
  private static final List<String> MONTHS =
      List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");

  private ImapDateParser() {}

  /** Parses an optionally quoted date: {@code 1-Feb-1994}. */
  static LocalDate date(ImapTokenizer reader) throws ImapSyntaxException {
    boolean quoted = reader.take('"');
    long day = reader.number();
    reader.expect('-');
    LocalDate date = monthAndYear(reader, day);
    if (quoted) {
      reader.expect('"');
    }
    return date;
  }

  /**
   * Parses a date-time: {@code "17-Jul-1996 02:44:25 -0700"}. The space before a one-digit day is
   * optional, since many clients omit it.
   */
  static Instant dateTime(ImapTokenizer reader) throws ImapSyntaxException {
    reader.expect('"');
    reader.take(' ');
    int day = reader.digits(1);
    if (reader.isDigitNext()) {
      day = 10 * day + reader.digits(1);
    }
    reader.expect('-');
    LocalDate date = monthAndYear(reader, day);
    reader.space();
    int hour = reader.digits(2);
    reader.expect(':');
    int minute = reader.digits(2);
    reader.expect(':');
    // A leap second, 60, counts as the second before it.
    int second = reader.digits(2);
    reader.space();
    int sign = reader.take('-') ? -1 : 1;
    if (sign > 0) {
      reader.expect('+');
    }
    int zoneHours = reader.digits(2);
    int zoneMinutes = reader.digits(2);
    reader.expect('"');
    try {
      LocalDateTime time = date.atTime(hour, minute, second == 60 ? 59 : second);
      return time.toInstant(ZoneOffset.ofHoursMinutes(sign * zoneHours, sign * zoneMinutes));
    } catch (DateTimeException e) {
      throw new ImapSyntaxException("invalid time in date-time");
    }
  }

  private static LocalDate monthAndYear(ImapTokenizer reader, long day) throws ImapSyntaxException {
    String name = reader.letters(3);
    int month = MONTHS.indexOf(name) + 1;
    if (month == 0) {
      throw new ImapSyntaxException("invalid month " + name + "; expected one of " + MONTHS);
    }
    reader.expect('-');
    int year = reader.digits(4);
    try {
      return LocalDate.of(year, month, (int) Math.min(day, 99));
    } catch (DateTimeException e) {
      throw new ImapSyntaxException("invalid date " + day + "-" + name + "-" + year);
    }
  }
}
