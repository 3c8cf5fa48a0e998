package dev.staffetta.relay.route;

import dev.staffetta.relay.tlsrpt.TlsResultCollector;
import dev.staffetta.relay.tlsrpt.TlsResultType;
import dev.staffetta.relay.tlsrpt.TlsSessionFailure;
import dev.staffetta.smtp.client.HopSecurity;
import dev.staffetta.smtp.client.HopSecurity.Check;
import dev.staffetta.smtp.client.HopSecurity.Mode;
import dev.staffetta.smtp.client.HopSecurity.Tlsa;
import dev.staffetta.smtp.client.TlsPolicy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.xbill.DNS.Name;
import org.xbill.DNS.TLSARecord;
import org.xbill.DNS.Type;

/** Determines what a host's TLSA records require (RFC 7672), if DNSSEC validates them. */
final class DaneResolver {
  private final CachingDnsClient dns;
  private final int port;
  private final TlsResultCollector results;

  DaneResolver(CachingDnsClient dns, int port, TlsResultCollector results) {
    this.dns = dns;
    this.port = port;
    this.results = results;
  }

  /**
   * What a host's records ask for. Fails with {@link MxHosts.NoUsableHostException} where it has
   * some that cannot be read now: it must not be used then (RFC 7672 2.1.2).
   *
   * @param domain that its MX record belongs to
   * @return empty: no secure record, DANE does not apply
   */
  CompletionStage<Optional<HopSecurity>> find(
      MxHosts.Domain domain, Name host, HostAddresses addresses) {
    if (!addresses.isSecure()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    // RFC 7672 2.2.3: first behind the CNAME records, then before them.
    return find(domain, host, addresses.canonical())
        .thenCompose(
            found ->
                found.isPresent() || addresses.canonical().equals(host)
                    ? CompletableFuture.completedStage(found)
                    : find(domain, host, host));
  }

  private CompletionStage<Optional<HopSecurity>> find(MxHosts.Domain domain, Name host, Name base) {
    Optional<Name> owner = DnsNames.below("_" + port + "._tcp", base);
    if (owner.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return dns.query(owner.get(), Type.TLSA)
        .thenApply(
            answer -> {
              if (answer instanceof DnsAnswer.Failed failed) {
                results.failed(
                    policy(domain.name(), List.of()),
                    new TlsSessionFailure(
                        TlsResultType.DNSSEC_INVALID, DnsNames.text(host), failed.why()));
                throw new MxHosts.NoUsableHostException(
                    "4.7.5",
                    "the TLSA records of " + DnsNames.text(owner.get()) + ": " + failed.why());
              }
              return answer instanceof DnsAnswer.Found found && found.isSecure()
                  ? Optional.of(security(domain, host, base, found.as(TLSARecord.class)))
                  : Optional.empty();
            });
  }

  private HopSecurity security(
      MxHosts.Domain domain, Name host, Name base, List<TLSARecord> records) {
    TlsPolicy under = policy(domain.name(), records);
    List<Tlsa> usable =
        records.stream().filter(DaneResolver::isUsable).map(DaneResolver::tlsa).toList();
    if (usable.isEmpty()) {
      results.failed(
          under,
          new TlsSessionFailure(
              TlsResultType.TLSA_INVALID, DnsNames.text(host), "no TLSA record usable for SMTP"));
      // They show that there is TLS, though not with what certificate (RFC 7672 2.2).
      return new HopSecurity(
          Mode.REQUIRED,
          Check.NONE,
          base.equals(host) ? List.of() : List.of(DnsNames.text(base)),
          List.of());
    }
    // RFC 7672 3.2.2: the TLSA base domain, and the mail's domain, before its CNAME and behind it.
    LinkedHashSet<String> names = new LinkedHashSet<>();
    for (Name name : List.of(base, domain.name(), domain.canonical())) {
      names.add(DnsNames.text(name));
    }
    return new HopSecurity(Mode.REQUIRED, Check.DANE, List.copyOf(names), usable)
        .reportedUnder(under);
  }

  private static TlsPolicy policy(Name domain, List<TLSARecord> records) {
    return new TlsPolicy(
        DnsNames.text(domain),
        TlsPolicy.Type.TLSA,
        records.stream().map(TLSARecord::rdataToString).sorted().toList(),
        List.of());
  }

  /** DANE-TA and DANE-EE, of the whole certificate or its key, exact or by SHA-2 (RFC 7672 3.1). */
  private static boolean isUsable(TLSARecord record) {
    int length = record.getCertificateAssociationData().length;
    boolean isWhole =
        switch (record.getMatchingType()) {
          case 0 -> length > 0;
          case 1 -> length == 32;
          case 2 -> length == 64;
          default -> false;
        };
    return isWhole
        && (record.getCertificateUsage() == 2 || record.getCertificateUsage() == 3)
        && record.getSelector() <= 1;
  }

  private static Tlsa tlsa(TLSARecord record) {
    return new Tlsa(
        record.getCertificateUsage(),
        record.getSelector(),
        record.getMatchingType(),
        record.getCertificateAssociationData());
  }
}
