package dev.staffetta.acme;

import java.io.IOException;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.exception.AcmeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when certificates are renewed: when the CA recommends it (RFC 9773), otherwise after two
 * thirds of their lifetime. Not thread-safe.
 */
final class RenewalSchedule {
  private static final Logger log = LoggerFactory.getLogger(RenewalSchedule.class);

  /** Where the authority does not say when it wants to be asked again. */
  private static final Duration DEFAULT_RETRY_AFTER = Duration.ofHours(6);

  /** RFC 9773 4.3.2: what it says of that is believed within reason. */
  private static final Duration MIN_RETRY_AFTER = Duration.ofMinutes(1);

  private static final Duration MAX_RETRY_AFTER = Duration.ofDays(1);

  private static final int PARTS = 1000;

  private final AcmeClient authority;

  /** By serial number. */
  private final Map<BigInteger, Renewal> renewals = new HashMap<>();

  /**
   * What is known.
   *
   * @param believedUntil then the authority is asked again
   */
  private record Renewal(Instant due, Instant believedUntil) {}

  RenewalSchedule(AcmeClient authority) {
    this.authority = authority;
  }

  /** When this one is to be renewed, as far as can be told now. */
  Instant due(X509Certificate certificate, Instant now) throws InterruptedException {
    Renewal known = renewals.get(certificate.getSerialNumber());
    if (known == null || !now.isBefore(known.believedUntil())) {
      Instant before = known == null ? twoThirds(certificate) : known.due();
      known = asked(certificate, now).orElse(new Renewal(before, now.plus(DEFAULT_RETRY_AFTER)));
      renewals.put(certificate.getSerialNumber(), known);
    }
    return known.due();
  }

  /** Empty: the authority does not say, or nothing that makes sense. */
  private Optional<Renewal> asked(X509Certificate certificate, Instant now)
      throws InterruptedException {
    try {
      RenewalInfo info = authority.renewal(certificate);
      Instant begin = info.getSuggestedWindowStart();
      Duration window = Duration.between(begin, info.getSuggestedWindowEnd());
      // Always the same moment for a certificate, somewhere in the window.
      int part = certificate.getSerialNumber().mod(BigInteger.valueOf(PARTS)).intValue();
      Instant due = begin.plus(window.multipliedBy(part).dividedBy(PARTS));
      if (window.isNegative()
          || window.isZero()
          || due.isAfter(certificate.getNotAfter().toInstant())) {
        log.warn("ignoring the CA's unusable renewal time {}", due);
        return Optional.empty();
      }
      Instant again = info.getRetryAfter().orElse(now.plus(DEFAULT_RETRY_AFTER));
      return Optional.of(
          new Renewal(due, within(now.plus(MIN_RETRY_AFTER), again, now.plus(MAX_RETRY_AFTER))));
    } catch (AcmeException | IOException | RuntimeException e) {
      log.debug("the CA provides no renewal information for a certificate", e);
      return Optional.empty();
    }
  }

  private static Instant within(Instant soonest, Instant moment, Instant latest) {
    Instant notTooSoon = moment.isBefore(soonest) ? soonest : moment;
    return notTooSoon.isAfter(latest) ? latest : notTooSoon;
  }

  /** Time enough for some failures, however short a certificate's life is. */
  static Instant twoThirds(X509Certificate certificate) {
    Instant begin = certificate.getNotBefore().toInstant();
    Duration life = Duration.between(begin, certificate.getNotAfter().toInstant());
    return begin.plus(life.multipliedBy(2).dividedBy(3));
  }
}
