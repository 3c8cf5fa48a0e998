package dev.staffetta.model;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The vacation auto-reply settings of an account (RFC 8621 8).
 *
 * @param isEnabled whether anything is
 * @param from only mail that comes at this time or later is answered
 * @param until only mail that comes before it is
 * @param subject of the answer; empty: one is made from the mail's
 * @param text of the answer; empty: it is made from the other one
 * @param html the same for programs that show it
 */
public record VacationSettings(
    boolean isEnabled,
    Optional<Instant> from,
    Optional<Instant> until,
    Optional<String> subject,
    Optional<String> text,
    Optional<String> html) {
  /** So many octets may subject and texts have together. */
  public static final int MAX_OCTETS = 64 * 1024;

  /** Of an account whose owner never was away. */
  public static final VacationSettings NONE =
      new VacationSettings(
          false,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  public VacationSettings {
    long octets =
        Stream.of(subject, text, html)
            .flatMap(Optional::stream)
            .mapToLong(words -> words.getBytes(StandardCharsets.UTF_8).length)
            .sum();
    if (octets > MAX_OCTETS) {
      throw new Refusal(
          Refusal.Code.TOOBIG,
          "the subject and bodies of a vacation auto-reply may be at most "
              + MAX_OCTETS
              + " octets in total");
    }
  }

  /** Whether mail that comes now is answered. */
  public boolean isActiveAt(Instant now) {
    return isEnabled
        && from.filter(now::isBefore).isEmpty()
        && until.filter(end -> !now.isBefore(end)).isEmpty();
  }
}
