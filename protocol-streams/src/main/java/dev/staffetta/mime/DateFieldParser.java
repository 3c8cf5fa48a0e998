package dev.staffetta.mime;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the Date field (RFC 5322 3.3). */
public final class DateFieldParser {
  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");

  /** Hours and minutes, perhaps seconds; then the zone, if there is one. */
  private static final Pattern TIME =
      Pattern.compile("(\\d{1,2}) ?: ?(\\d{2})(?: ?: ?(\\d{2}))?(?: ?([+-]\\d{4}|[A-Za-z]+))?");

  /** Zones with a name, in hours from UTC (RFC 5322 4.3, obs-zone); all others count as UTC. */
  private static final Map<String, Integer> ZONES =
      Map.of(
          "EDT", -4, "EST", -5, "CDT", -5, "CST", -6, "MDT", -6, "MST", -7, "PDT", -7, "PST", -8);

  /** As far as Java has them; there is none further than 14 hours. */
  private static final Duration MAX_ZONE_OFFSET = Duration.ofHours(18);

  private DateFieldParser() {}

  /**
   * The moment that the field names, as SORT and THREAD compare it (RFC 5256 2.2): without a zone
   * that can be read it is UTC, without such a time midnight. Empty when it names no day.
   */
  public static Optional<Instant> instant(String field) {
    return day(field).map(day -> instant(day, TIME.matcher(withoutComments(field))));
  }

  /** The same with the zone in which it was written. */
  public static Optional<OffsetDateTime> zoned(String field) {
    return instant(field)
        .map(
            instant -> {
              Matcher time = TIME.matcher(withoutComments(field));
              Duration ahead = time.find() ? offset(zone(time)) : Duration.ZERO;
              boolean isZone = ahead.abs().compareTo(MAX_ZONE_OFFSET) <= 0;
              return instant.atOffset(
                  isZone ? ZoneOffset.ofTotalSeconds((int) ahead.toSeconds()) : ZoneOffset.UTC);
            });
  }

  private static Instant instant(LocalDate day, Matcher time) {
    LocalDateTime midnight = day.atStartOfDay();
    if (!time.find()) {
      return midnight.toInstant(ZoneOffset.UTC);
    }
    int hour = Integer.parseInt(time.group(1));
    int minute = Integer.parseInt(time.group(2));
    int second = time.group(3) == null ? 0 : Integer.parseInt(time.group(3));
    boolean isTime = hour < 24 && minute < 60 && second <= 60;
    LocalDateTime local =
        isTime ? midnight.plusHours(hour).plusMinutes(minute).plusSeconds(second) : midnight;
    return local.toInstant(ZoneOffset.UTC).minus(offset(zone(time)));
  }

  private static String zone(Matcher time) {
    return Objects.requireNonNullElse(time.group(4), "UT");
  }

  /** How far a zone is ahead of UTC. */
  private static Duration offset(String zone) {
    if (Character.isLetter(zone.charAt(0))) {
      return Duration.ofHours(ZONES.getOrDefault(zone.toUpperCase(Locale.ROOT), 0));
    }
    int digits = Integer.parseInt(zone.substring(1));
    Duration offset = Duration.ofHours(digits / 100).plusMinutes(digits % 100);
    return zone.charAt(0) == '-' ? offset.negated() : offset;
  }

  /** With one space for each stretch of white space and comments. */
  private static String withoutComments(String field) {
    StructuredFieldScanner scanner = new StructuredFieldScanner(field);
    StringBuilder text = new StringBuilder();
    while (!scanner.atEnd()) {
      if (StructuredFieldScanner.isSpace(scanner.peek()) || scanner.peek() == '(') {
        scanner.skipSpaceAndComments();
        text.append(' ');
      } else {
        text.append(scanner.next());
      }
    }
    return text.toString();
  }

  /**
   * The day that the field names, whatever the time and zone; empty when it names none.
   *
   * <p>Reads the obsolete forms (years of two and three digits, comments: RFC 5322 4.3) and the
   * order of C's asctime.
   */
  public static Optional<LocalDate> day(String field) {
    StructuredFieldScanner scanner = new StructuredFieldScanner(field);
    int day = 0;
    int month = 0;
    while (true) {
      scanner.skipSpaceAndComments();
      if (scanner.atEnd()) {
        return Optional.empty();
      }
      String word = scanner.until(",-(");
      if (word.isEmpty()) {
        scanner.next();
        continue;
      }
      int number = number(word);
      if (month == 0 && number < 0) {
        month = month(word);
      } else if (day == 0 && number >= 0) {
        day = number;
      } else if (month > 0 && day > 0 && number >= 0) {
        return date(year(number, word.length()), month, day);
      }
    }
  }

  /** 1 to 12; 0 when it is none. */
  private static int month(String word) {
    String start = word.substring(0, Math.min(3, word.length())).toLowerCase(Locale.ROOT);
    return MONTHS.indexOf(start) + 1;
  }

  /** -1 when it is none, as a time with its colons. */
  private static int number(String word) {
    if (word.length() > 4 || !word.chars().allMatch(c -> c >= '0' && c <= '9')) {
      return -1;
    }
    return Integer.parseInt(word);
  }

  /** RFC 5322 4.3, obs-year. */
  private static int year(int number, int digits) {
    if (digits == 2) {
      return number < 50 ? 2000 + number : 1900 + number;
    }
    return digits == 3 ? 1900 + number : number;
  }

  private static Optional<LocalDate> date(int year, int month, int day) {
    try {
      return Optional.of(LocalDate.of(year, month, day));
    } catch (DateTimeException noSuchDay) {
      return Optional.empty();
    }
  }
}
