package dev.staffetta.sieve;

import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What a test looks at of a date (RFC 5260 4.2), by the RFC's names. */
enum DatePart {
  YEAR("uuuu"),
  MONTH("MM"),
  DAY("dd"),
  DATE("uuuu-MM-dd"),
  /** Days since 17 November 1858. */
  JULIAN(""),
  HOUR("HH"),
  MINUTE("mm"),
  SECOND("ss"),
  TIME("HH:mm:ss"),
  ISO8601("uuuu-MM-dd'T'HH:mm:ssXXX"),
  STD11("EEE, dd MMM uuuu HH:mm:ss xx"),
  ZONE("xx"),
  /** From 0, which is Sunday. */
  WEEKDAY("");

  private static final long JULIAN_DAY_OF_1970 = 40587;

  private final DateTimeFormatter format;

  DatePart(String pattern) {
    this.format = DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH);
  }

  /** The part of that name, in any case. */
  static Optional<DatePart> named(String name) {
    return Arrays.stream(values()).filter(part -> part.name().equalsIgnoreCase(name)).findFirst();
  }

  /** That part of a date, in the date's zone. */
  String of(OffsetDateTime date) {
    return switch (this) {
      case JULIAN -> Long.toString(date.toLocalDate().toEpochDay() + JULIAN_DAY_OF_1970);
      case WEEKDAY -> Integer.toString(date.getDayOfWeek().getValue() % 7);
      default -> format.format(date);
    };
  }
}
