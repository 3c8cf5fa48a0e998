package dev.staffetta.cli.terminal;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats counts, durations and sizes in human-readable form, and parses sizes. */
public final class QuantityFormat {
  private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB"};
  private static final Pattern SIZE =
      Pattern.compile("([0-9]{1,12}(?:\\.[0-9]{1,3})?)\\s*([kmgt]?)(i?)(?:b|bytes?)?");

  private QuantityFormat() {}

  /** So many of a thing. */
  public static String count(long number, String thing) {
    return number + " " + thing + (number == 1 ? "" : "s");
  }

  /** A time with its two largest units. */
  public static String duration(Duration time) {
    return time.toDays() > 0
        ? time.toDays() + "d" + time.toHoursPart() + "h"
        : time.toHours() > 0
            ? time.toHours() + "h" + time.toMinutesPart() + "m"
            : time.toMinutes() > 0
                ? time.toMinutes() + "m" + time.toSecondsPart() + "s"
                : time.toSeconds() + "s";
  }

  /** A size with three digits or so. */
  public static String bytes(long bytes) {
    double amount = bytes;
    int unit = 0;
    while (amount >= 1024 && unit < UNITS.length - 1) {
      amount /= 1024;
      unit++;
    }
    return unit == 0 || amount >= 100
        ? String.format(Locale.ROOT, "%.0f %s", amount, UNITS[unit])
        : String.format(Locale.ROOT, "%.1f %s", amount, UNITS[unit]);
  }

  /**
   * Reads a size as people write it, {@code 5gb}, {@code 500 MiB}, {@code 2G}: a unit that ends in
   * B is in thousands, one with an i, or with one letter, in 1,024s, as in the settings.
   *
   * @return octets, 0 for {@code unlimited}; empty: it is none, or nothing
   */
  public static Optional<Long> parseBytes(String written) {
    String size = written.strip().toLowerCase(Locale.ROOT);
    if (size.equals("unlimited") || size.equals("none")) {
      return Optional.of(0L);
    }
    Matcher matcher = SIZE.matcher(size);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    boolean isBinary = !matcher.group(3).isEmpty() || !size.endsWith("b");
    int power = matcher.group(2).isEmpty() ? 0 : "kmgt".indexOf(matcher.group(2)) + 1;
    BigDecimal unit = BigDecimal.valueOf(isBinary ? 1024 : 1000).pow(power);
    long octets = new BigDecimal(matcher.group(1)).multiply(unit).longValue();
    return octets > 0 ? Optional.of(octets) : Optional.empty();
  }
}
