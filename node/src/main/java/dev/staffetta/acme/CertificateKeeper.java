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
final class CertificateKeeper {
  private static final Logger log = LoggerFactory.getLogger(CertificateKeeper.class);

  /** Authorities count failures, and stop to answer who has too many. */
  private static final Duration AFTER_FAILURE = Duration.ofHours(1);

  private final Supplier<CompletionStage<List<List<String>>>> wanted;
  private final BooleanSupplier isMine;
  private final Papers papers;
  private final Authority authority;
  private final RenewalTimes renewals;
  private final RefusedNames refused;
  private final InstantSource clock;

  /** By first name: not tried again by this node before. */
  private final Map<String, Instant> notBefore = new HashMap<>();

  /**
   * @param wanted names of each certificate, the most important first
   * @param isMine whether this node is the one that asks
   */
  CertificateKeeper(
      AcmeSettings settings,
      Papers papers,
      Supplier<CompletionStage<List<List<String>>>> wanted,
      BooleanSupplier isMine,
      InstantSource clock) {
    this.wanted = wanted;
    this.isMine = isMine;
    this.papers = papers;
    this.authority = new Authority(settings, papers);
    this.renewals = new RenewalTimes(authority);
    this.refused = new RefusedNames(papers);
    this.clock = clock;
  }

  /** Looks at all of them, and asks for what is missing or ends soon. */
  void look() throws InterruptedException {
    if (!isMine.getAsBoolean()) {
      return;
    }
    try {
      for (List<String> names : Papers.await(wanted.get())) {
        if (!names.isEmpty() && isMine.getAsBoolean()) {
          look(names);
        }
      }
    } catch (IOException e) {
      log.debug("which certificates are wanted cannot be told now", e);
    }
  }

  private void look(List<String> names) throws InterruptedException {
    String first = names.get(0);
    Instant now = clock.instant();
    if (now.isBefore(notBefore.getOrDefault(first, Instant.MIN))) {
      return;
    }
    try {
      Optional<String> own = papers.read(PaperNames.CERTIFICATE + first);
      if (own.isPresent() && isGood(own.get(), names, now)) {
        return;
      }
      Optional<String> there = lasting(names).or(() -> own);
      if ((there.isPresent() && isGood(there.get(), names, now)) || !refused.mayAsk(first, now)) {
        return;
      }
      log.info("asks for a certificate for {}", String.join(", ", names));
      Authority.Issued issued = authority.issue(names, there);
      papers.keep(PaperNames.CERTIFICATE + first, issued.text());
      authority.close(issued);
      refused.forget(first);
      log.info("has a certificate for {}", String.join(", ", names));
    } catch (Papers.NoAnswerException e) {
      // Partitions change their leaders: the next look goes on where this one stopped.
      log.info("the certificate for {} has to wait: {}", first, e.getMessage());
    } catch (IOException | AcmeException | RuntimeException e) {
      failed(names, now, e);
    }
  }

  private void failed(List<String> names, Instant now, Exception failure)
      throws InterruptedException {
    Optional<Instant> said =
        failure instanceof AcmeRateLimitedException limited
            ? limited.getRetryAfter()
            : Optional.empty();
    Instant again = now.plus(AFTER_FAILURE);
    boolean isLater = said.filter(again::isBefore).isPresent();
    notBefore.put(names.get(0), isLater ? said.orElseThrow() : again);
    log.warn(
        "no certificate for {}: {}; it is tried again {}",
        String.join(", ", names),
        failure.getMessage(),
        isLater ? "after " + said.orElseThrow() : "in an hour");
    try {
      refused.add(names.get(0), now, said);
    } catch (IOException e) {
      log.debug("the other nodes do not hear of it", e);
    }
  }

  /** Of all that are good for these names the one that ends last: it may have more of them. */
  private Optional<String> lasting(List<String> names) throws IOException, InterruptedException {
    Optional<String> last = Optional.empty();
    Instant end = Instant.MIN;
    for (String paper : papers.names(PaperNames.CERTIFICATE)) {
      Optional<String> text = papers.read(paper);
      if (text.isPresent()) {
        X509Certificate certificate = Pem.chain(text.get()).get(0);
        Instant ends = certificate.getNotAfter().toInstant();
        if (namesOf(certificate).containsAll(names) && ends.isAfter(end)) {
          last = text;
          end = ends;
        }
      }
    }
    return last;
  }

  private boolean isGood(String text, Collection<String> names, Instant now)
      throws IOException, InterruptedException {
    X509Certificate certificate = Pem.chain(text).get(0);
    return namesOf(certificate).containsAll(names) && now.isBefore(renewals.due(certificate, now));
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
