package dev.staffetta.inbound;

import com.google.common.util.concurrent.RateLimiter;
import dev.staffetta.dmarc.AuthorDomains;
import dev.staffetta.dmarc.DmarcPolicy;
import dev.staffetta.dmarc.DmarcResult;
import dev.staffetta.dmarc.DmarcVerdict;
import dev.staffetta.dmarc.report.DmarcReportedMessage;
import dev.staffetta.inbound.ContentFilter.FilterResult;
import dev.staffetta.inbound.correspondents.ContactLookupKeys;
import dev.staffetta.model.DmarcFailure;
import dev.staffetta.model.Envelope;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.InboundChecker.Arrival;
import dev.staffetta.ports.InboundChecker.CheckResult;
import dev.staffetta.ports.InboundChecker.Rejection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides the final verdict on a message once all checks are done: the configured action, unless
 * its recipients' contacts override it. Mailing lists and forwarders modify messages and so break
 * DMARC; a user who trusts the forwarder still receives them. Mail from someone the user writes to
 * is never spam for that user.
 *
 * @param reports get what is told to the author's domain
 */
record InboundVerdictResolver(
    InboundPolicy consequences,
    KnownSenderLookup acquaintances,
    BiConsumer<DmarcResult.PublishedRecord, DmarcReportedMessage> reports,
    InboundMetrics tally,
    String hostName) {
  private static final Logger log = LoggerFactory.getLogger(InboundVerdictResolver.class);

  /** Per second, so that a flood of refused messages does not fill the log. */
  private static final RateLimiter refusalLines = RateLimiter.create(5);

  /** What was found out about a message, and what is known of its header. */
  record CheckedMessage(
      InboundCheckResults findings,
      AuthorDomains authors,
      FilterResult opinion,
      Envelope envelope,
      ContactLookupKeys mail) {
    List<MailAddress> recipients() {
      return envelope.recipients();
    }

    Optional<DmarcFailure> dmarcFailure() {
      DmarcVerdict verdict = findings.author().verdict();
      if (verdict == DmarcVerdict.PASS || verdict == DmarcVerdict.NONE) {
        return Optional.empty();
      }
      List<String> domains = new ArrayList<>(authors.domains());
      if (!authors.isWhole()) {
        // Any domain may be among the authors that were not read.
        recipients().stream().map(MailAddress::domain).distinct().forEach(domains::add);
      }
      return Optional.of(
          new DmarcFailure(
              domains,
              verdict == DmarcVerdict.TEMPERROR,
              findings.author().policyAtStake() == DmarcPolicy.REJECT));
    }
  }

  /** What becomes of it; the settings of those who have no say in it decide. */
  CompletionStage<CheckResult> of(CheckedMessage message) {
    DmarcPolicy wanted = consequences.policy(message.findings());
    CompletionStage<Set<MailAddress>> byForwarder =
        wanted == DmarcPolicy.NONE
            ? CompletableFuture.completedStage(Set.of())
            : acquaintances.recipientsWhoKnow(
                message.recipients(), message.mail().onlyForwarders());
    return byForwarder.thenCompose(knowing -> judge(message, wanted, knowing));
  }

  /** Of one that has to come again, whatever else may be said of it. */
  CheckResult deferred(Arrival arrival, Rejection why) {
    if (refusalLines.tryAcquire()) {
      log.info("{}: deferred: {}", arrival.id(), why.text());
    }
    tally.countDeferred();
    return new CheckResult(Optional.of(why), ByteString.emptyByteString(), false);
  }

  /**
   * @param wanted by the author's domain
   * @param knowing recipients who know who passed it on
   */
  private CompletionStage<CheckResult> judge(
      CheckedMessage message, DmarcPolicy wanted, Set<MailAddress> knowing) {
    InboundCheckResults findings = message.findings();
    if (findings.author().verdict() == DmarcVerdict.TEMPERROR
        && wanted != DmarcPolicy.NONE
        && !knowing.containsAll(message.recipients())) {
      Optional<Rejection> listed = consequences.refusal(findings);
      return CompletableFuture.completedStage(
          listed.isPresent()
              ? told(message, listed, Optional.empty(), Set.of())
              : deferred(findings.arrival(), consequences.undecided(findings)));
    }
    Optional<Rejection> refusal =
        (wanted == DmarcPolicy.REJECT && knowing.isEmpty()
                ? Optional.of(consequences.dmarcRefusal(findings))
                : consequences.refusal(findings))
            .or(() -> message.opinion().refusal());
    if (refusal.filter(refused -> refused.status().startsWith("4")).isEmpty()) {
      report(message, consequences.dmarcAction(findings, wanted, knowing, message.recipients()));
    }
    if (refusal.isPresent()) {
      return CompletableFuture.completedStage(told(message, refusal, Optional.empty(), Set.of()));
    }
    Optional<String> bySender =
        consequences.spamReason(findings).or(() -> message.opinion().junk());
    Optional<String> byAuthor =
        wanted == DmarcPolicy.NONE || knowing.containsAll(message.recipients())
            ? Optional.empty()
            : Optional.of(consequences.dmarcSpamReason(findings));
    Optional<String> junk = byAuthor.or(() -> bySender);
    if (junk.isEmpty()) {
      return CompletableFuture.completedStage(told(message, refusal, junk, Set.of()));
    }
    return acquaintances
        .recipientsWhoKnow(message.recipients(), message.mail().withoutForwarders())
        .thenApply(
            friends -> {
              Set<MailAddress> wantedBy = new HashSet<>(friends);
              if (bySender.isEmpty()) {
                wantedBy.addAll(knowing);
              }
              return wantedBy.containsAll(message.recipients())
                  ? told(message, refusal, Optional.empty(), Set.of())
                  : told(message, refusal, junk, wantedBy);
            });
  }

  /** What comes again is told then. */
  private void report(CheckedMessage message, InboundPolicy.DmarcAction done) {
    InboundCheckResults findings = message.findings();
    findings
        .author()
        .published()
        .ifPresent(
            published ->
                reports.accept(
                    published,
                    DmarcReportedMessage.of(
                        findings.arrival().client(),
                        done.disposition(),
                        done.override(),
                        findings.arrival().sender().map(MailAddress::domain).orElse(""),
                        findings.spf(),
                        findings.signatures(),
                        findings.author())));
  }

  private CheckResult told(
      CheckedMessage message,
      Optional<Rejection> refusal,
      Optional<String> junk,
      Set<MailAddress> wantedBy) {
    if (refusal.isEmpty() || refusalLines.tryAcquire()) {
      log.info(
          "{}: {}{}",
          message.findings().arrival().id(),
          message.findings(),
          refusal.isPresent() ? ", refused" : junk.isPresent() ? ", to Junk" : "");
    }
    String fields =
        message.findings().authenticationResultsField(hostName)
            + junk.map(why -> "X-Staffetta-Junk: " + why + "\r\n").orElse("")
            + String.join("", message.opinion().fields());
    CheckResult judgement =
        new CheckResult(
            refusal,
            ByteString.fromString(fields, StandardCharsets.UTF_8),
            junk.isPresent(),
            wantedBy,
            message.dmarcFailure(),
            message.findings().authorAuthentication(message.authors()));
    tally.count(judgement);
    return judgement;
  }
}
