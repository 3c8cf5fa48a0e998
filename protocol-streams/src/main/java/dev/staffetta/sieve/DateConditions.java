package dev.staffetta.sieve;

import dev.staffetta.mime.DateFieldParser;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tests of dates in the header, and of today's (RFC 5260 4 and 5). */
final class DateConditions {
  private static final Pattern ZONE = Pattern.compile("([+-])([01]\\d)([0-5]\\d)");

  private static final Set<String> ZONE_NAMES = ZoneId.getAvailableZoneIds();

  private DateConditions() {}

  static SieveCondition date(SieveArguments arguments) throws SieveSyntaxException {
    arguments.requireExtension(SieveExtension.DATE, "date");
    HeaderFieldSelector choice = HeaderFieldSelector.of(arguments);
    Optional<SieveString> zone = zone(arguments);
    boolean isOriginal = arguments.flag(":originalzone");
    if (isOriginal && zone.isPresent()) {
      throw arguments.syntaxError("accepts only one of ':zone' and ':originalzone'");
    }
    SieveMatcher matching = SieveMatcher.of(arguments);
    SieveString field = arguments.nextText("a header name");
    SieveString part = part(arguments);
    List<SieveString> keys = matching.keys(arguments);
    return run -> {
      Optional<OffsetDateTime> date =
          choice.values(List.of(field.expand(run)), run).stream()
              .findFirst()
              .flatMap(value -> DateFieldParser.zoned(withoutTrace(value)));
      if (date.isPresent() && !isOriginal) {
        date = Optional.of(in(date.get(), zone, run));
      }
      return matches(date, part, matching, keys, run);
    };
  }

  /** What a Received field has before its date ends with a semicolon (RFC 5322 3.6.7). */
  private static String withoutTrace(String value) {
    return value.substring(value.lastIndexOf(';') + 1);
  }

  /** The mail's arrival is taken for now, so that the same mail has the same answer again. */
  static SieveCondition currentDate(SieveArguments arguments) throws SieveSyntaxException {
    arguments.requireExtension(SieveExtension.DATE, "currentdate");
    Optional<SieveString> zone = zone(arguments);
    SieveMatcher matching = SieveMatcher.of(arguments);
    SieveString part = part(arguments);
    List<SieveString> keys = matching.keys(arguments);
    return run -> {
      OffsetDateTime now = in(run.mail().arrival().toOffsetDateTime(), zone, run);
      return matches(Optional.of(now), part, matching, keys, run);
    };
  }

  private static boolean matches(
      Optional<OffsetDateTime> date,
      SieveString part,
      SieveMatcher matching,
      List<SieveString> keys,
      SieveExecution run)
      throws SieveRuntimeException {
    Optional<DatePart> wanted = DatePart.named(part.expand(run));
    List<String> values =
        date.isPresent() && wanted.isPresent() ? List.of(wanted.get().of(date.get())) : List.of();
    return matching.matchesAny(values, SieveString.expand(run, keys), run);
  }

  private static SieveString part(SieveArguments arguments) throws SieveSyntaxException {
    SieveString part = arguments.nextText("a date part, such as \"weekday\"");
    if (part.constant().filter(name -> DatePart.named(name).isEmpty()).isPresent()) {
      throw arguments.syntaxError(
          "does not support the date part '" + OctetStrings.text(part.constant().get()) + "'");
    }
    return part;
  }

  private static Optional<SieveString> zone(SieveArguments arguments) throws SieveSyntaxException {
    Optional<SieveString> zone = arguments.text(":zone");
    if (zone.flatMap(SieveString::constant).filter(z -> offset(z).isEmpty()).isPresent()) {
      throw arguments.syntaxError("requires a time zone such as \"+0100\"");
    }
    return zone;
  }

  /** An offset, or beyond RFC 5260 a name such as Europe/Rome, which people write as well. */
  private static Optional<ZoneId> offset(String zone) {
    if (ZONE_NAMES.contains(zone)) {
      return Optional.of(ZoneId.of(zone));
    }
    Matcher parts = ZONE.matcher(zone);
    if (!parts.matches()) {
      return Optional.empty();
    }
    int minutes = Integer.parseInt(parts.group(2)) * 60 + Integer.parseInt(parts.group(3));
    if (minutes > ZoneOffset.MAX.getTotalSeconds() / 60) {
      return Optional.empty();
    }
    return Optional.of(
        ZoneOffset.ofTotalSeconds(60 * (parts.group(1).equals("-") ? -minutes : minutes)));
  }

  /** A date in the zone named, else in the server's. */
  private static OffsetDateTime in(
      OffsetDateTime date, Optional<SieveString> zone, SieveExecution run)
      throws SieveRuntimeException {
    if (zone.isEmpty()) {
      return date.atZoneSameInstant(run.mail().arrival().getZone()).toOffsetDateTime();
    }
    return date.atZoneSameInstant(
            offset(zone.get().expand(run))
                .orElseThrow(
                    () -> new SieveRuntimeException("the time zone is not of the form +0100")))
        .toOffsetDateTime();
  }
}
