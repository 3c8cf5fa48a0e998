package dev.staffetta.incoming;

import dev.staffetta.authentication.ForgedResults;
import dev.staffetta.dkim.DkimResult;
import dev.staffetta.dkim.DkimVerdict;
import dev.staffetta.dkim.IncomingSignatures;
import dev.staffetta.dmarc.AuthorDomains;
import dev.staffetta.dmarc.AuthorReader;
import dev.staffetta.dmarc.DmarcCheck;
import dev.staffetta.dmarc.DmarcPolicy;
import dev.staffetta.dmarc.DmarcResult;
import dev.staffetta.dmarc.DmarcVerdict;
import dev.staffetta.dnsbl.DnsLists;
import dev.staffetta.dnsbl.Listings;
import dev.staffetta.incoming.Filter.Opinion;
import dev.staffetta.incoming.contacts.Correspondence;
import dev.staffetta.ports.Envelope;
import dev.staffetta.ports.Examiner.Arrival;
import dev.staffetta.ports.Examiner.Examination;
import dev.staffetta.ports.Examiner.Judgement;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.ports.Names;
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
final class StrangersMail implements Examination {
  private static final Logger log = LoggerFactory.getLogger(StrangersMail.class);
  private static final String LATE = "DNS did not answer in time";

  private static final Judgement UNJUDGED =
      new Judgement(Optional.empty(), ByteString.emptyByteString(), false);

  private final Arrival arrival;
  private final ForgedResults cleaned;
  private final CompletionStage<SpfVerdict> spf;
  private final IncomingSignatures signatures;
  private final AuthorReader authors;
  private final Later later;

  /** Set once a check has failed by a bug: it is given no more of the message. */
  private boolean isBroken;

  /**
   * What is needed once the message is whole.
   *
   * @param timeout of SPF, DKIM and the blocklists together, and again of DMARC
   */
  record Later(
      Conduct conduct,
      DmarcCheck dmarc,
      DnsLists lists,
      Filter filter,
      Verdicts verdicts,
      Duration timeout) {}

  StrangersMail(
      Arrival arrival,
      ForgedResults cleaned,
      CompletionStage<SpfVerdict> spf,
      IncomingSignatures signatures,
      AuthorReader authors,
      Later later) {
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
    return cleaned.take(octets);
  }

  @Override
  public ByteString finish() {
    return cleaned.finish();
  }

  /** A bug costs the checks, and not the mail. */
  @Override
  public CompletionStage<Judgement> judge(Envelope envelope, SpooledMessage message) {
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

  private CompletionStage<Judgement> judgeWhole(Envelope envelope, SpooledMessage message) {
    CompletionStage<Opinion> filtered = later.filter().judge(arrival, envelope, message);
    long end = System.nanoTime() + later.timeout().toNanos();
    AuthorDomains writers = authors.finish();
    CompletionStage<SpfVerdict> sender = inTime(spf, end, lateSpf());
    CompletionStage<List<DkimResult>> signed =
        unlessBroken(
            signatures.finish(key -> inTime(key, end, Optional.empty())),
            List.of(new DkimResult(DkimVerdict.TEMPERROR, LATE, Optional.empty())));
    CompletionStage<Listings> listed =
        inTime(
            later.lists().find(arrival.client(), domains(writers)), end, new Listings(List.of()));
    return sender
        .thenCombine(signed, Vouched::new)
        .thenCompose(
            vouched ->
                checkDmarc(writers, vouched)
                    .thenCombine(
                        listed,
                        (author, listings) ->
                            new Findings(
                                arrival, vouched.spf(), vouched.signed(), author, listings)))
        .thenCombine(
            filtered,
            (findings, opinion) ->
                new Verdicts.Case(
                    findings,
                    writers,
                    opinion,
                    envelope,
                    Correspondence.of(
                        message.summary().envelope(), findings.origin(authors.list()))))
        .thenCompose(later.verdicts()::of);
  }

  /** Has a timeout of its own: a forger can make SPF and DKIM use up theirs. */
  private CompletionStage<DmarcResult> checkDmarc(AuthorDomains writers, Vouched vouched) {
    long end = System.nanoTime() + later.timeout().toNanos();
    return unlessBroken(
        later
            .dmarc()
            .check(
                writers,
                vouched.sender(SpfResult.PASS),
                Findings.signers(vouched.signed()),
                vouched.sender(SpfResult.TEMPERROR),
                vouched.undecidedSigners(),
                lookup -> inTime(lookup, end, new Names.Answer.Failed<>(LATE))),
        brokenDmarc(writers));
  }

  private record Vouched(SpfVerdict spf, List<DkimResult> signed) {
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
