package dev.staffetta.listen;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.slf4j.Logger;

/**
 * Warns the operator that a certificate of the node expires: daily, from 30 days before, until it
 * is replaced.
 */
final class ExpiryNotice {
  private static final Duration BEFORE = Duration.ofDays(30);
  private static final Duration REPEATED = Duration.ofDays(1);

  private final Logger log;
  private final InstantSource clock;
  private final String consequence;

  /** Guarded by this. */
  private Instant nextLine = Instant.MIN;

  /**
   * Of one use of certificates.
   *
   * @param consequence of its end, after a colon
   */
  ExpiryNotice(Logger log, InstantSource clock, String consequence) {
    this.log = log;
    this.clock = clock;
    this.consequence = consequence;
  }

  /** There is another certificate, of which nothing has been said yet. */
  synchronized void begin() {
    nextLine = Instant.MIN;
  }

  /** Says what there is to say about the certificate in a file, if it is time to. */
  synchronized void look(Path file, X509Certificate certificate) {
    Instant now = clock.instant();
    Instant end = certificate.getNotAfter().toInstant();
    if (now.isBefore(nextLine) || end.minus(BEFORE).isAfter(now)) {
      return;
    }
    nextLine = now.plus(REPEATED);
    if (end.isBefore(now)) {
      log.error(
          "the certificate of {} in {} ended on {}: {}; renew it, the file is read again by itself",
          certificate.getSubjectX500Principal(),
          file,
          end,
          consequence);
    } else {
      log.warn(
          "the certificate of {} in {} ends on {}, in {} days; renew it, the file is read again by"
              + " itself",
          certificate.getSubjectX500Principal(),
          file,
          end,
          Duration.between(now, end).toDays());
    }
  }
}
