package dev.staffetta.spf;

import dev.staffetta.config.IpNetwork;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.DnsResolver.Answer;
import dev.staffetta.spf.SpfMechanism.CidrLengths;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Performs the DNS lookups of one check and enforces their limits (RFC 7208 4.6.4). Its counters
 * are updated by one stage at a time.
 */
final class SpfDnsLookups {
  private final SpfRequest claim;
  private final String receiver;
  private final Instant now;
  private final DnsResolver names;
  private int terms;
  private int voidTerms;

  /** Asked for once, whatever wants them. */
  private Optional<CompletionStage<ValidatedPtrNames>> clientNames = Optional.empty();

  SpfDnsLookups(SpfRequest claim, String receiver, Instant now, DnsResolver names) {
    this.claim = claim;
    this.receiver = receiver;
    this.now = now;
    this.names = names;
  }

  /** A term that asks DNS comes next; what the check comes to if it is one too many. */
  Optional<SpfDomainResult> beginTerm() {
    terms++;
    return terms <= SpfLimits.MAX_DNS_TERMS
        ? Optional.empty()
        : Optional.of(
            SpfDomainResult.of(
                SpfResult.PERMERROR,
                "more than " + SpfLimits.MAX_DNS_TERMS + " terms require DNS lookups"));
  }

  CompletionStage<Answer<String>> txtRecords(String name) {
    return DnsName.isValid(name)
        ? names.txtRecords(name)
        : ParallelLookups.done(new Answer.NoRecords<String>(true));
  }

  /** The name that a term of this domain's record is about; its own where it says none. */
  CompletionStage<String> name(Optional<SpfMacroString> written, String domain) {
    return written
        .map(
            text ->
                expand(text, domain, SpfLimits.MAX_NAME_LENGTH).thenApply(DnsName::truncateLeft))
        .orElseGet(() -> ParallelLookups.done(domain));
  }

  /** A text with its macros expanded, or more than {@code most} characters of its end. */
  CompletionStage<String> expand(SpfMacroString text, String domain, int most) {
    return text.has('p')
        ? clientNames()
            .thenApply(its -> text.expand(values(domain, its.preferredFor(domain)), most))
        : ParallelLookups.done(text.expand(values(domain, SpfMacroValues.UNKNOWN), most));
  }

  private SpfMacroValues values(String domain, String hostName) {
    return new SpfMacroValues(claim, domain, hostName, receiver, now);
  }

  private CompletionStage<ValidatedPtrNames> clientNames() {
    if (clientNames.isEmpty()) {
      clientNames = Optional.of(ValidatedPtrNames.of(claim.client(), names));
    }
    return clientNames.get();
  }

  /** Any address of a host counts (RFC 7208 5.3). */
  CompletionStage<MechanismMatch> matchA(String name, CidrLengths prefixes) {
    return addresses(name).thenApply(found -> match(found, name, has(found, prefixes)));
  }

  private CompletionStage<Answer<InetAddress>> addresses(String host) {
    return ValidatedPtrNames.addresses(host, claim.client(), names);
  }

  private boolean has(Answer<InetAddress> found, CidrLengths prefixes) {
    IpNetwork around = new IpNetwork(claim.client(), prefixes.of(claim.client()));
    return found.orNone().stream().anyMatch(around::contains);
  }

  /** RFC 7208 5.7: an IPv4 address, whatever the client has. */
  CompletionStage<MechanismMatch> matchExists(String name) {
    CompletionStage<Answer<InetAddress>> answer =
        DnsName.isValid(name)
            ? names.ipv4(name)
            : ParallelLookups.done(new Answer.NoRecords<>(true));
    return answer.thenApply(found -> match(found, name, true));
  }

  /** RFC 7208 5.5. That nobody can tell the client's names is not the domain's fault. */
  CompletionStage<MechanismMatch> matchPtr(String domain) {
    return clientNames()
        .thenApply(its -> its.isVoid() ? nothing() : MechanismMatch.of(its.hasNameIn(domain)));
  }

  /** RFC 7208 5.4. */
  CompletionStage<MechanismMatch> matchMx(String domain, CidrLengths prefixes) {
    CompletionStage<Answer<String>> answer =
        DnsName.isValid(domain)
            ? names.mxHosts(domain)
            : ParallelLookups.done(new Answer.NoRecords<>(true));
    return answer.thenCompose(
        found -> {
          List<String> hosts = found.orNone();
          if (hosts.isEmpty()) {
            return ParallelLookups.done(match(found, domain, false));
          } else if (hosts.size() > SpfLimits.MAX_HOSTS) {
            return ParallelLookups.done(
                MechanismMatch.failed(
                    SpfResult.PERMERROR,
                    domain + " has more than " + SpfLimits.MAX_HOSTS + " MX hosts"));
          }
          return ParallelLookups.all(hosts, this::addresses)
              .thenApply(addresses -> anyOf(hosts, addresses, prefixes));
        });
  }

  /** The first that matches, or cannot be looked up, decides. */
  private MechanismMatch anyOf(
      List<String> hosts, List<Answer<InetAddress>> addresses, CidrLengths prefixes) {
    for (int i = 0; i < hosts.size(); i++) {
      if (addresses.get(i) instanceof Answer.Failed) {
        return unanswered(hosts.get(i));
      } else if (has(addresses.get(i), prefixes)) {
        return MechanismMatch.of(true);
      }
    }
    return MechanismMatch.of(false);
  }

  /** What a term's own answer says, where there is any. */
  private MechanismMatch match(Answer<?> answer, String name, boolean isMatch) {
    if (answer instanceof Answer.Failed) {
      return unanswered(name);
    }
    return answer instanceof Answer.NoRecords ? nothing() : MechanismMatch.of(isMatch);
  }

  private static MechanismMatch unanswered(String name) {
    return MechanismMatch.failed(SpfResult.TEMPERROR, "temporary DNS failure looking up " + name);
  }

  private MechanismMatch nothing() {
    voidTerms++;
    return voidTerms <= SpfLimits.MAX_VOID_TERMS
        ? MechanismMatch.of(false)
        : MechanismMatch.failed(
            SpfResult.PERMERROR, "more than " + SpfLimits.MAX_VOID_TERMS + " void DNS lookups");
  }
}
