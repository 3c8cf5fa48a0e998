package dev.staffetta.acme;

import dev.staffetta.config.AcmeSettings;
import java.io.IOException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that there is a valid certificate for each list of names. Runs on the leader of partition
 * 0; if that node dies, the next leader reads the stored state and continues. Used by one thread,
 * which may block.
 */
final class CertificateRenewer {
  private static final Logger log = LoggerFactory.getLogger(CertificateRenewer.class);

  /** CAs count failures, and block clients that have too many. */
  private static final Duration FAILURE_BACKOFF = Duration.ofHours(1);

  private static final Duration WRONG_CLOCK_BACKOFF = Duration.ofDays(2);

  private final Supplier<CompletionStage<List<List<String>>>> wantedNames;
  private final BooleanSupplier isResponsible;
  private final BlockingCertificateStore certificateStore;
  private final AcmeClient acmeClient;
  private final RenewalSchedule renewalSchedule;
  private final AcmeFailureLimiter failureLimiter;
  private final InstantSource clock;

  /** The earliest time at which this node retries each certificate, by its first name. */
  private final Map<String, Instant> nextAttemptByName = new HashMap<>();

  /**
   * Creates a renewer.
   *
   * @param wantedNames the names of each certificate, the most important first
   * @param isResponsible whether this node is responsible for ordering
   */
  CertificateRenewer(
      AcmeSettings settings,
      BlockingCertificateStore certificateStore,
      Supplier<CompletionStage<List<List<String>>>> wantedNames,
      BooleanSupplier isResponsible,
      InstantSource clock) {
    this.wantedNames = wantedNames;
    this.isResponsible = isResponsible;
    this.certificateStore = certificateStore;
    this.acmeClient = new AcmeClient(settings, certificateStore);
    this.renewalSchedule = new RenewalSchedule(acmeClient);
    this.failureLimiter = new AcmeFailureLimiter(certificateStore);
    this.clock = clock;
  }

  /** Checks all wanted certificates, and orders those that are missing or due for renewal. */
  void renewIfNeeded() throws InterruptedException {
    if (!isResponsible.getAsBoolean()) {
      return;
    }
    try {
      for (List<String> names : BlockingCertificateStore.await(wantedNames.get())) {
        if (!names.isEmpty() && isResponsible.getAsBoolean()) {
          renewIfNeeded(names);
        }
      }
    } catch (IOException e) {
      log.debug("cannot determine which certificates are needed now", e);
    }
  }

  /** When a certificate is to be renewed, as far as the CA says now. */
  Instant renewalTime(X509Certificate certificate) throws InterruptedException {
    return renewalSchedule.due(certificate, clock.instant());
  }

  /**
   * Orders a certificate for these names unless there is a valid one that is not yet due; returns
   * when to check again.
   */
  Instant renewIfNeeded(List<String> names) throws InterruptedException {
    String firstName = names.get(0);
    Instant now = clock.instant();
    if (AcmeFailureLimiter.mustWait(now, nextAttemptByName.getOrDefault(firstName, Instant.MIN))) {
      return nextAttemptByName.get(firstName);
    }
    try {
      Optional<String> stored = certificateStore.read(AcmeEntryNames.CERTIFICATE + firstName);
      Optional<String> current =
          stored.isPresent() && isUsable(stored.get(), names, now)
              ? stored
              : longestLived(names).or(() -> stored);
      if (current.isPresent() && isUsable(current.get(), names, now)) {
        return renewalTime(PemCodec.chain(current.get()).get(0));
      }
      if (!failureLimiter.mayRetry(firstName, now)) {
        return now.plus(FAILURE_BACKOFF);
      }
      log.info("requesting a certificate for {}", String.join(", ", names));
      AcmeClient.IssuedCertificate issued = acmeClient.issue(names, current);
      certificateStore.write(AcmeEntryNames.CERTIFICATE + firstName, issued.text());
      acmeClient.close(issued);
      failureLimiter.reset(firstName);
      log.info("obtained a certificate for {}", String.join(", ", names));
      Instant renewal = RenewalSchedule.twoThirds(PemCodec.chain(issued.text()).get(0));
      if (renewal.isAfter(now)) {
        return renewal;
      }
      // Ordering again at once would use up the CA's limit of duplicate certificates.
      log.warn("the new certificate for {} is due for renewal already; check the clock", firstName);
      nextAttemptByName.put(firstName, now.plus(WRONG_CLOCK_BACKOFF));
      return nextAttemptByName.get(firstName);
    } catch (BlockingCertificateStore.ClusterUnavailableException e) {
      // Partition leaders change; the next check resumes where this one stopped.
      log.info("the certificate for {} has to wait: {}", firstName, e.getMessage());
      return now;
    } catch (IOException | AcmeException | RuntimeException e) {
      recordFailure(names, now, e);
      return nextAttemptByName.get(firstName);
    }
  }

  private void recordFailure(List<String> names, Instant now, Exception failure)
      throws InterruptedException {
    Optional<Instant> retryAfter =
        failure instanceof AcmeRateLimitedException limited
            ? limited.getRetryAfter()
            : Optional.empty();
    Instant nextAttempt = now.plus(FAILURE_BACKOFF);
    boolean isLater = retryAfter.filter(nextAttempt::isBefore).isPresent();
    nextAttemptByName.put(names.get(0), isLater ? retryAfter.orElseThrow() : nextAttempt);
    log.warn(
        "no certificate for {}: {}; it is tried again {}",
        String.join(", ", names),
        failure.getMessage(),
        isLater ? "after " + retryAfter.orElseThrow() : "in an hour");
    try {
      failureLimiter.recordFailure(names.get(0), now, retryAfter);
    } catch (IOException e) {
      log.debug("cannot notify the other nodes of the certificate", e);
    }
  }

  /**
   * The stored certificate that covers these names and expires last; it may cover other names too.
   */
  private Optional<String> longestLived(List<String> names)
      throws IOException, InterruptedException {
    Optional<String> last = Optional.empty();
    Instant end = Instant.MIN;
    for (String entryName : certificateStore.names(AcmeEntryNames.CERTIFICATE)) {
      Optional<String> text = certificateStore.read(entryName);
      if (text.isPresent()) {
        X509Certificate certificate = PemCodec.chain(text.get()).get(0);
        Instant expiry = certificate.getNotAfter().toInstant();
        if (namesOf(certificate).containsAll(names) && expiry.isAfter(end)) {
          last = text;
          end = expiry;
        }
      }
    }
    return last;
  }

  private boolean isUsable(String text, Collection<String> names, Instant now)
      throws IOException, InterruptedException {
    X509Certificate certificate = PemCodec.chain(text).get(0);
    return namesOf(certificate).containsAll(names)
        && now.isBefore(renewalSchedule.due(certificate, now));
  }

  private static Set<String> namesOf(X509Certificate certificate) throws IOException {
    try {
      Set<String> names = new HashSet<>();
      for (List<?> name :
          Optional.ofNullable(certificate.getSubjectAlternativeNames()).orElse(List.of())) {
        names.add(name.get(1).toString());
      }
      return names;
    } catch (CertificateParsingException e) {
      throw new IOException(e);
    }
  }
}
