package dev.staffetta.relay.route;

import static dev.staffetta.smtp.client.HopSecurity.OPPORTUNISTIC;

import dev.staffetta.config.RelayTlsSettings;
import dev.staffetta.config.RelayTlsSettings.Policy;
import dev.staffetta.relay.route.MxHosts.NoUsableHostException;
import dev.staffetta.relay.tlsrpt.TlsResultCollector;
import dev.staffetta.relay.tlsrpt.TlsResultType;
import dev.staffetta.relay.tlsrpt.TlsSessionFailure;
import dev.staffetta.smtp.client.HopSecurity;
import dev.staffetta.smtp.client.HopSecurity.Check;
import dev.staffetta.smtp.client.HopSecurity.Mode;
import dev.staffetta.smtp.client.TlsPolicy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;

/**
 * Decides how connections to MX hosts are secured: by the configuration, else by the host's TLSA
 * records, else by the domain's MTA-STS policy, else with opportunistic TLS.
 */
final class MxTlsPolicyResolver {
  private static final Logger LOG = LoggerFactory.getLogger(MxTlsPolicyResolver.class);

  private final DomainTable<Policy> configured;
  private final DaneResolver dane;
  private final Function<Name, CompletionStage<Optional<MtaStsPolicy>>> mtaSts;
  private final TlsResultCollector results;

  MxTlsPolicyResolver(
      RelayTlsSettings settings,
      DaneResolver dane,
      Function<Name, CompletionStage<Optional<MtaStsPolicy>>> mtaSts,
      TlsResultCollector results) {
    this.configured = new DomainTable<>(settings.policies());
    this.dane = dane;
    this.mtaSts = mtaSts;
    this.results = results;
  }

  /** What holds for all hosts of a domain. */
  record DomainPolicy(
      MxHosts.Domain domain,
      boolean isSecureMx,
      TlsRequirement demand,
      Optional<Policy> configured,
      Optional<MtaStsPolicy> mtaSts) {
    String text() {
      return DnsNames.text(domain.name());
    }
  }

  CompletionStage<DomainPolicy> ofDomain(
      MxHosts.Domain domain, boolean isSecureMx, TlsRequirement demand) {
    Optional<Policy> own =
        configured
            .find(DnsNames.text(domain.name()))
            .filter(policy -> policy.mode() != RelayTlsSettings.Mode.AUTOMATIC)
            // A message that must not be sent in plain text stands above what is less than that.
            .filter(
                policy ->
                    demand != TlsRequirement.VERIFIED
                        || policy.mode() == RelayTlsSettings.Mode.VERIFIED);
    return own.isPresent() || !demand.satisfies(TlsRequirement.AS_PUBLISHED)
        ? CompletableFuture.completedStage(
            new DomainPolicy(domain, isSecureMx, demand, own, Optional.empty()))
        : mtaSts
            .apply(domain.name())
            .thenApply(
                policy -> new DomainPolicy(domain, isSecureMx, demand, Optional.empty(), policy));
  }

  /** Of a host; fails with {@link NoUsableHostException} where nothing may be sent to it. */
  CompletionStage<HopSecurity> ofHost(DomainPolicy domain, Name host, HostAddresses addresses) {
    if (domain.demand() == TlsRequirement.NONE) {
      return CompletableFuture.completedStage(
          domain.configured().filter(own -> own.mode() == RelayTlsSettings.Mode.NONE).isPresent()
              ? HopSecurity.PLAIN
              : OPPORTUNISTIC);
    }
    if (domain.configured().isPresent()) {
      return CompletableFuture.completedStage(configured(domain.configured().get(), host));
    }
    if (domain.demand() == TlsRequirement.OPTIONAL) {
      return CompletableFuture.completedStage(OPPORTUNISTIC);
    }
    CompletionStage<Optional<HopSecurity>> byDane =
        domain.isSecureMx()
            ? dane.find(domain.domain(), host, addresses)
                .thenApply(found -> found.map(this::counted))
            : CompletableFuture.completedStage(Optional.empty());
    return byDane.thenApply(found -> found.orElseGet(() -> withoutDane(domain, host)));
  }

  private static HopSecurity configured(Policy policy, Name host) {
    return switch (policy.mode()) {
      case NONE -> HopSecurity.PLAIN;
      case AUTOMATIC, OPPORTUNISTIC -> HopSecurity.OPPORTUNISTIC;
      case REQUIRED -> new HopSecurity(Mode.REQUIRED, Check.NONE, List.of(), List.of());
      case VERIFIED ->
          policy.names().isEmpty()
              ? verified(host)
              : new HopSecurity(Mode.REQUIRED, Check.NAMES, policy.names(), List.of());
    };
  }

  /** Nobody who gets no report need be counted for. */
  private HopSecurity counted(HopSecurity security) {
    return results.isCollecting()
        ? security
        : new HopSecurity(security.mode(), security.check(), security.names(), security.tlsa());
  }

  private HopSecurity counted(HopSecurity security, TlsPolicy under) {
    return results.isCollecting() ? security.reportedUnder(under) : security;
  }

  private HopSecurity withoutDane(DomainPolicy domain, Name host) {
    String name = DnsNames.text(host);
    Optional<MtaStsPolicy> policy =
        domain.mtaSts().filter(found -> found.mode() != MtaStsPolicy.Mode.NONE);
    boolean isNamed = policy.isPresent() && policy.get().matchesHost(name);
    if (policy.isPresent() && policy.get().mode() == MtaStsPolicy.Mode.ENFORCE && !isNamed) {
      countUnnamed(domain, policy.get(), name);
      // Temporary until the policy ends or changes (RFC 8461 5).
      throw new NoUsableHostException(
          "4.7.5",
          "the MTA-STS policy of %s does not name its MX host %s".formatted(domain.text(), name));
    }
    TlsPolicy under =
        policy
            .map(found -> found.toTlsPolicy(domain.domain().name()))
            .orElseGet(() -> TlsPolicy.none(domain.text()));
    if (policy.isPresent() && policy.get().mode() == MtaStsPolicy.Mode.ENFORCE) {
      return counted(verified(host), under);
    }
    if (domain.demand() == TlsRequirement.VERIFIED) {
      // RFC 8689 4.2.1: that the host is the domain's has to be known for sure.
      if (domain.isSecureMx() || isNamed) {
        return counted(verified(host), under);
      }
      throw new NoUsableHostException(
          "5.7.10",
          "the message may be sent over verified TLS only, and neither DNSSEC nor"
              + " MTA-STS authenticates the MX hosts of "
              + domain.text());
    }
    if (policy.isPresent() && !isNamed) {
      LOG.info(
          "the MTA-STS policy of {}, which is being tested, does not name its MX host {}",
          domain.text(),
          name);
      countUnnamed(domain, policy.get(), name);
      return OPPORTUNISTIC;
    }
    return results.isCollecting()
        ? opportunistic(policy, name).reportedUnder(under)
        : OPPORTUNISTIC;
  }

  /** Where a policy is being tested, its domain wants to hear of certificates (RFC 8461 5). */
  private static HopSecurity opportunistic(Optional<MtaStsPolicy> tested, String host) {
    return tested.isEmpty()
        ? OPPORTUNISTIC
        : new HopSecurity(Mode.OPPORTUNISTIC, Check.NAMES_NOTED, List.of(host), List.of());
  }

  private void countUnnamed(DomainPolicy domain, MtaStsPolicy policy, String host) {
    results.failed(
        policy.toTlsPolicy(domain.domain().name()),
        new TlsSessionFailure(
            TlsResultType.VALIDATION_FAILURE, host, "the policy does not name this MX host"));
  }

  private static HopSecurity verified(Name host) {
    return new HopSecurity(Mode.REQUIRED, Check.NAMES, List.of(DnsNames.text(host)), List.of());
  }
}
