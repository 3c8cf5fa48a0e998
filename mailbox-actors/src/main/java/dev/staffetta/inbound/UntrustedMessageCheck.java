package dev.staffetta.inbound;

import dev.staffetta.authentication.ForgedResultsFilter;
import dev.staffetta.dkim.DkimMessageVerifier;
import dev.staffetta.dkim.DkimResult;
import dev.staffetta.dkim.DkimVerdict;
import dev.staffetta.dmarc.AuthorDomainExtractor;
import dev.staffetta.dmarc.AuthorDomains;
import dev.staffetta.dmarc.DmarcCheck;
import dev.staffetta.dmarc.DmarcPolicy;
import dev.staffetta.dmarc.DmarcResult;
import dev.staffetta.dmarc.DmarcVerdict;
import dev.staffetta.dnsbl.DnsListChecker;
import dev.staffetta.dnsbl.DnsListResult;
import dev.staffetta.inbound.ContentFilter.FilterResult;
import dev.staffetta.inbound.correspondents.ContactLookupKeys;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.InboundChecker.Arrival;
import dev.staffetta.ports.InboundChecker.CheckResult;
import dev.staffetta.ports.InboundChecker.MessageCheck;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.spf.SpfIdentity;
import dev.staffetta.spf.SpfResult;
import dev.staffetta.spf.SpfVerdict;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checks on one message from an unauthenticated client. Every check sees all its bytes as the
 * client sent them, while the DNS queries run concurrently.
 */
final class UntrustedMessageCheck implements MessageCheck {
  private static final Logger log = LoggerFactory.getLogger(UntrustedMessageCheck.class);
  private static final String LATE = "DNS did not answer in time";

  private static final CheckResult UNJUDGED =
      new CheckResult(Optional.empty(), ByteString.emptyByteString(), false);

  private final Arrival arrival;
  private final ForgedResultsFilter cleaned;
  private final CompletionStage<SpfVerdict> spf;
  private final DkimMessageVerifier signatures;
  private final AuthorDomainExtractor authors;
  private final CheckContext later;

  /** Set once a check has failed by a bug: it is given no more of the message. */
  private boolean isBroken;

  /**
   * What is needed once the message is whole.
   *
   * @param timeout of SPF, DKIM and the blocklists together, and again of DMARC
   */
  record CheckContext(
      ClientBehaviorTracker conduct,
      DmarcCheck dmarc,
      DnsListChecker lists,
      ContentFilter filter,
      InboundVerdictResolver verdicts,
      Duration timeout) {}

  UntrustedMessageCheck(
      Arrival arrival,
      ForgedResultsFilter cleaned,
      CompletionStage<SpfVerdict> spf,
      DkimMessageVerifier signatures,
      AuthorDomainExtractor authors,
      CheckContext later) {
    this.arrival = arrival;
    this.cleaned = cleaned;
    this.spf = spf;
    this.signatures = signatures;
    this.authors = authors;
    this.later = later;
  }

  @Override
  public ByteString take(ByteString octets) {
    if (!isBroken) {
      try {
        signatures.offer(octets);
        authors.offer(octets);
      } catch (RuntimeException bug) {
        isBroken = true;
        log.error("{}: a check failed", arrival.id(), bug);
      }
    }
    return cleaned.filter(octets);
  }

  @Override
  public ByteString finish() {
    return cleaned.finish();
  }

  /** A bug costs the checks, and not the mail. */
  @Override
  public CompletionStage<CheckResult> evaluate(Envelope envelope, SpooledMessage message) {
    return isBroken
        ? CompletableFuture.completedStage(UNJUDGED)
        : CompletableFuture.completedStage(message)
            .thenCompose(whole -> later.conduct().deferral(arrival, envelope.recipients()))
            .thenCompose(
                deferral ->
                    deferral.isPresent()
                        ? CompletableFuture.completedStage(
                            later.verdicts().deferred(arrival, deferral.get()))
                        : judgeWhole(envelope, message))
            .exceptionally(
                bug -> {
                  log.error("{}: a check failed", arrival.id(), bug);
                  return UNJUDGED;
                });
  }

  private CompletionStage<CheckResult> judgeWhole(Envelope envelope, SpooledMessage message) {
    CompletionStage<FilterResult> filtered = later.filter().scan(arrival, envelope, message);
    long end = System.nanoTime() + later.timeout().toNanos();
    AuthorDomains writers = authors.finish();
    CompletionStage<SpfVerdict> sender = inTime(spf, end, lateSpf());
    CompletionStage<List<DkimResult>> signed =
        unlessBroken(
            signatures.finish(key -> inTime(key, end, Optional.empty())),
            List.of(new DkimResult(DkimVerdict.TEMPERROR, LATE, Optional.empty())));
    CompletionStage<DnsListResult> listed =
        inTime(
            later.lists().lookUp(arrival.client(), domains(writers)),
            end,
            new DnsListResult(List.of()));
    return sender
        .thenCombine(signed, SpfAndDkimResults::new)
        .thenCompose(
            vouched ->
                checkDmarc(writers, vouched)
                    .thenCombine(
                        listed,
                        (author, listings) ->
                            new InboundCheckResults(
                                arrival, vouched.spf(), vouched.signed(), author, listings)))
        .thenCombine(
            filtered,
            (findings, opinion) ->
                new InboundVerdictResolver.CheckedMessage(
                    findings,
                    writers,
                    opinion,
                    envelope,
                    ContactLookupKeys.of(
                        message.summary().envelope(), findings.origin(authors.listId()))))
        .thenCompose(later.verdicts()::of);
  }

  /** Has a timeout of its own: a forger can make SPF and DKIM use up theirs. */
  private CompletionStage<DmarcResult> checkDmarc(
      AuthorDomains writers, SpfAndDkimResults vouched) {
    long end = System.nanoTime() + later.timeout().toNanos();
    return unlessBroken(
        later
            .dmarc()
            .check(
                writers,
                vouched.sender(SpfResult.PASS),
                InboundCheckResults.signers(vouched.signed()),
                vouched.sender(SpfResult.TEMPERROR),
                vouched.undecidedSigners(),
                lookup -> inTime(lookup, end, new DnsResolver.Answer.Failed<>(LATE))),
        brokenDmarc(writers));
  }

  private record SpfAndDkimResults(SpfVerdict spf, List<DkimResult> signed) {
    Optional<String> sender(SpfResult result) {
      return spf.result() == result ? Optional.of(spf.domain()) : Optional.empty();
    }

    List<String> undecidedSigners() {
      return signed.stream()
          .filter(signature -> signature.verdict() == DkimVerdict.TEMPERROR)
          .flatMap(signature -> signature.signer().stream())
          .map(DkimResult.Signer::domain)
          .toList();
    }
  }

  /** Those that lists of domains are asked for. */
  private Set<String> domains(AuthorDomains writers) {
    Set<String> domains = new LinkedHashSet<>();
    arrival.sender().map(MailAddress::domain).ifPresent(domains::add);
    domains.addAll(writers.domains());
    return domains;
  }

  private static <T> CompletionStage<T> inTime(CompletionStage<T> answer, long end, T late) {
    CompletableFuture<T> found = unlessBroken(answer, late).toCompletableFuture();
    // Most answers are known already: a timer for each would cost more than they do.
    return found.isDone()
        ? found
        : found.copy().completeOnTimeout(late, end - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private static <T> CompletionStage<T> unlessBroken(CompletionStage<T> answer, T otherwise) {
    return answer.exceptionally(
        bug -> {
          log.error("A check failed", bug);
          return otherwise;
        });
  }

  private SpfVerdict lateSpf() {
    return new SpfVerdict(
        SpfResult.TEMPERROR,
        arrival.sender().isPresent() ? SpfIdentity.MAIL_FROM : SpfIdentity.HELO,
        arrival.sender().map(MailAddress::domain).orElse(arrival.greeting()),
        LATE,
        Optional.empty());
  }

  private static DmarcResult brokenDmarc(AuthorDomains writers) {
    return new DmarcResult(
        DmarcVerdict.TEMPERROR,
        DmarcPolicy.NONE,
        writers.domains().stream().findFirst(),
        Optional.empty(),
        false,
        false,
        "the check failed");
  }
}
