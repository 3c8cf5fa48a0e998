package dev.staffetta.acme;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Limits retries by counting how often the CA recently refused a certificate. All nodes share the
 * count, because the CA counts failures too, and a restart or failover must not reset it.
 */
final class AcmeFailureLimiter {
  /** Let's Encrypt allows five failures an hour. */
  private static final int MAX_FAILURES = 3;

  private static final Duration FAILURE_WINDOW = Duration.ofHours(1);

  /** Let's Encrypt counts certificates per week. */
  private static final Duration MAX_WAIT = Duration.ofDays(8);

  private final BlockingCertificateStore certificateStore;

  AcmeFailureLimiter(BlockingCertificateStore certificateStore) {
    this.certificateStore = certificateStore;
  }

  /**
   * A stored failure history: times in epoch seconds, one per line.
   *
   * @param notBefore the earliest retry that the CA allows; 0 if it named none
   */
  private record FailureHistory(long notBefore, List<Long> failureTimes) {
    static FailureHistory parse(String text) {
      List<Long> lines = text.lines().map(Long::valueOf).toList();
      return new FailureHistory(lines.get(0), lines.subList(1, lines.size()));
    }

    String text() {
      StringBuilder text = new StringBuilder().append(notBefore);
      failureTimes.forEach(time -> text.append('\n').append(time));
      return text.toString();
    }

    /** The failures within the window, ignoring those recorded by a clock that was far ahead. */
    List<Long> recent(Instant now) {
      return failureTimes.stream()
          .filter(then -> Math.abs(now.getEpochSecond() - then) < FAILURE_WINDOW.toSeconds())
          .toList();
    }
  }

  /**
   * Whether a retry must wait. A wait longer than any rate limit is ignored: it was set while the
   * clock was ahead.
   */
  static boolean mustWait(Instant now, Instant notBefore) {
    return now.isBefore(notBefore) && notBefore.isBefore(now.plus(MAX_WAIT));
  }

  /** Whether the certificate may be ordered again now. */
  boolean mayRetry(String name, Instant now) throws IOException, InterruptedException {
    Optional<FailureHistory> history =
        certificateStore.read(AcmeEntryNames.REFUSED + name).map(FailureHistory::parse);
    return history.isEmpty()
        || (!mustWait(now, Instant.ofEpochSecond(history.get().notBefore()))
            && history.get().recent(now).size() < MAX_FAILURES);
  }

  /**
   * Records that the CA refused a certificate.
   *
   * @param notBefore the earliest retry, if the CA named one
   */
  void recordFailure(String name, Instant now, Optional<Instant> notBefore)
      throws IOException, InterruptedException {
    String entryName = AcmeEntryNames.REFUSED + name;
    List<Long> failureTimes = new ArrayList<>();
    certificateStore
        .read(entryName)
        .map(FailureHistory::parse)
        .ifPresent(p -> failureTimes.addAll(p.recent(now)));
    failureTimes.add(now.getEpochSecond());
    certificateStore.write(
        entryName,
        new FailureHistory(notBefore.map(Instant::getEpochSecond).orElse(0L), failureTimes).text());
  }

  /** Clears the failures once a certificate has been obtained. */
  void reset(String name) throws IOException, InterruptedException {
    certificateStore.delete(AcmeEntryNames.REFUSED + name);
  }
}
