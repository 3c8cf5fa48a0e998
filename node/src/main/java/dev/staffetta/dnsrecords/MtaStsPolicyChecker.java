package dev.staffetta.dnsrecords;

import com.google.common.base.Throwables;
import dev.staffetta.config.DomainsSettings.MtaSts;
import dev.staffetta.dnsrecords.DomainCheckFinding.State;
import dev.staffetta.placement.MailHost;
import dev.staffetta.ports.DnsResolver.Answer;
import dev.staffetta.relay.route.MtaStsPolicy;
import dev.staffetta.relay.route.UncachedDnsResolver;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLException;

/**
 * Checks a domain's MTA-STS policy as senders fetch it (RFC 8461 3.3), whoever serves it. Without a
 * policy, mail arrives as before; a policy that omits hosts keeps mail from reaching them.
 */
final class MtaStsPolicyChecker {
  private final ZoneInputs facts;

  private MtaStsPolicyChecker(ZoneInputs facts) {
    this.facts = facts;
  }

  /** Fetches and judges it; empty: the domain is to have none. The stage never fails. */
  static Optional<CompletionStage<DomainCheckFinding>> check(
      ZoneInputs facts, UncachedDnsResolver.LookupSession look) {
    MtaStsPolicyChecker policy = new MtaStsPolicyChecker(facts);
    return Optional.of(facts)
        .filter(known -> known.hasWeb() && known.settings().mtaSts() != MtaSts.NONE)
        .map(
            known ->
                look.policy(known.domain())
                    .thenApply(policy::judged)
                    .exceptionallyCompose(failure -> policy.missing(failure, look)));
  }

  /** Where nobody says where it is, senders may get it all the same. */
  private CompletionStage<DomainCheckFinding> missing(
      Throwable failure, UncachedDnsResolver.LookupSession look) {
    return look.names()
        .ipv4(host())
        .thenApply(
            answer ->
                answer instanceof Answer.Failed<InetAddress> silent
                    ? finding(State.UNKNOWN, false, silent.why())
                    : finding(
                        State.MISSING, false, "senders cannot fetch the policy: " + why(failure)));
  }

  private String host() {
    return "mta-sts." + facts.domain();
  }

  /** Java says at the bottom what is wrong with a certificate. */
  private static String why(Throwable failure) {
    Throwable bottom = Throwables.getRootCause(failure);
    String said =
        Optional.ofNullable(bottom.getMessage()).orElseGet(() -> bottom.getClass().getSimpleName());
    boolean isOfTls =
        Throwables.getCausalChain(failure).stream()
            .anyMatch(one -> one instanceof SSLException || one instanceof CertificateException);
    return isOfTls ? "its certificate is not trusted: " + said : said;
  }

  /** What its text means for mail to the nodes. */
  static DomainCheckFinding evaluate(ZoneInputs facts, String text) {
    return new MtaStsPolicyChecker(facts).judged(text);
  }

  private DomainCheckFinding judged(String text) {
    Optional<MtaStsPolicy> policy = MtaStsPolicy.parse(text);
    if (policy.isEmpty()) {
      return finding(State.WRONG, false, "the response is not a valid policy (RFC 8461 3.2)");
    }
    MtaStsPolicy.Mode mode = policy.get().mode();
    List<String> leftOut =
        mode == MtaStsPolicy.Mode.NONE
            ? List.of()
            : facts.hosts().stream()
                .map(MailHost::name)
                .filter(host -> !policy.get().matchesHost(host))
                .toList();
    if (!leftOut.isEmpty()) {
      return finding(
          State.WRONG,
          mode == MtaStsPolicy.Mode.ENFORCE,
          "it leaves out "
              + String.join(", ", leftOut)
              + (mode == MtaStsPolicy.Mode.ENFORCE
                  ? ": senders that enforce it will not deliver there"
                  : ""));
    }
    String wanted = facts.settings().mtaSts().name();
    return mode.name().equals(wanted)
        ? finding(State.RIGHT, false, "")
        : finding(
            State.WRONG,
            false,
            "its mode is %s, and domains.mta-sts %s"
                .formatted(mode.name().toLowerCase(Locale.ROOT), wanted.toLowerCase(Locale.ROOT)));
  }

  private DomainCheckFinding finding(State state, boolean isNeeded, String remark) {
    return new DomainCheckFinding(host(), "policy", state, isNeeded, List.of(), List.of(), remark);
  }
}
