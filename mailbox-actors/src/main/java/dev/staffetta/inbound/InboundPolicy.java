package dev.staffetta.inbound;

import dev.staffetta.config.IncomingSettings;
import dev.staffetta.dmarc.DmarcPolicy;
import dev.staffetta.dmarc.DmarcVerdict;
import dev.staffetta.dmarc.report.DmarcDisposition;
import dev.staffetta.dmarc.report.PolicyOverrideReason;
import dev.staffetta.dnsbl.DnsListResult;
import dev.staffetta.model.MailAddress;
import dev.staffetta.ports.InboundChecker.Rejection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Derives the action for an inbound message from its check results and the settings. */
record InboundPolicy(IncomingSettings settings) {
  /** That its author's domain wants such mail refused. */
  Rejection dmarcRefusal(InboundCheckResults findings) {
    return new Rejection(
        "5.7.26",
        "the message fails DMARC for %s, whose policy is to reject it: %s"
            .formatted(
                findings.author().authorDomain().orElse("its author's domain"),
                findings.author().reason()));
  }

  /** That DMARC cannot be evaluated now (RFC 3463 3.5, directory server failure). */
  Rejection undecided(InboundCheckResults findings) {
    return new Rejection(
        "4.4.3", "DMARC cannot be checked now, try again later: " + findings.author().reason());
  }

  /** A DMARC failure as a reason to take a message for junk. */
  String dmarcSpamReason(InboundCheckResults findings) {
    return findings.author().authorDomain().orElse("its author's domain")
        + " does not vouch for it";
  }

  /** Why a message is not taken, whoever wrote it; empty: it is. */
  Optional<Rejection> refusal(InboundCheckResults findings) {
    return findings.listings().weight() >= settings.refuseFrom()
        ? Optional.of(new Rejection("5.7.1", "refused: " + listed(findings.listings())))
        : Optional.empty();
  }

  /** Why it is taken for junk, whoever wrote it, in words; empty: it is not. */
  Optional<String> spamReason(InboundCheckResults findings) {
    return findings.listings().weight() >= settings.junkFrom()
        ? Optional.of(listed(findings.listings()))
        : Optional.empty();
  }

  /**
   * What was done for the author's policy.
   *
   * @param override why it is not what the domain wants
   */
  record DmarcAction(DmarcDisposition disposition, Optional<PolicyOverrideReason> override) {}

  /**
   * What is told to the author's domain of it.
   *
   * @param followed of its policy by these settings
   * @param knowing recipients who know who passed it on
   */
  DmarcAction dmarcAction(
      InboundCheckResults findings,
      DmarcPolicy followed,
      Set<MailAddress> knowing,
      List<MailAddress> recipients) {
    DmarcPolicy wanted = findings.author().policy();
    if (findings.author().verdict() == DmarcVerdict.PASS) {
      return new DmarcAction(DmarcDisposition.PASS, Optional.empty());
    } else if (wanted == DmarcPolicy.NONE) {
      return new DmarcAction(DmarcDisposition.NONE, Optional.empty());
    } else if (followed == DmarcPolicy.NONE) {
      return new DmarcAction(
          DmarcDisposition.NONE,
          Optional.of(
              settings.dmarc() == IncomingSettings.Dmarc.FOLLOW
                  ? PolicyOverrideReason.TRUSTED_FORWARDER
                  : PolicyOverrideReason.LOCAL_POLICY));
    } else if (knowing.isEmpty()) {
      return new DmarcAction(
          wanted == DmarcPolicy.REJECT ? DmarcDisposition.REJECT : DmarcDisposition.QUARANTINE,
          Optional.empty());
    }
    return new DmarcAction(
        knowing.containsAll(recipients) ? DmarcDisposition.NONE : DmarcDisposition.QUARANTINE,
        Optional.of(PolicyOverrideReason.TRUSTED_FORWARDER));
  }

  private static String listed(DnsListResult listings) {
    return listings.entries().stream()
        .filter(entry -> entry.list().weight() > 0)
        .map(entry -> entry.listed() + " is listed by " + entry.list().provider())
        .distinct()
        .collect(Collectors.joining(", "));
  }

  /** What the author's domain wants, or after a temperror may want, if the settings follow it. */
  DmarcPolicy policy(InboundCheckResults findings) {
    return settings.dmarc() == IncomingSettings.Dmarc.FOLLOW && !isForwarded(findings)
        ? findings.author().policyAtStake()
        : DmarcPolicy.NONE;
  }

  /** A list or a forwarder changes mail, so that its author's domain cannot vouch any more. */
  private boolean isForwarded(InboundCheckResults findings) {
    return findings.authenticatedDomains().stream()
        .anyMatch(
            voucher ->
                settings.forwarders().stream()
                    .anyMatch(
                        trusted -> voucher.equals(trusted) || voucher.endsWith("." + trusted)));
  }
}
