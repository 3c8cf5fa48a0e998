package dev.staffetta.spf;

import dev.staffetta.config.Network;
import dev.staffetta.ports.Names;
import dev.staffetta.ports.Names.Answer;
import dev.staffetta.spf.Mechanism.Prefixes;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Performs the DNS lookups of one check and enforces their limits (RFC 7208 4.6.4). Its counters
 * are updated by one stage at a time.
 */
final class Lookups {
  private final SpfClaim claim;
  private final String receiver;
  private final Instant now;
  private final Names names;
  private int terms;
  private int voidTerms;

  /** Asked for once, whatever wants them. */
  private Optional<CompletionStage<ClientNames>> clientNames = Optional.empty();

  Lookups(SpfClaim claim, String receiver, Instant now, Names names) {
    this.claim = claim;
    this.receiver = receiver;
    this.now = now;
    this.names = names;
  }

  /** A term that asks DNS comes next; what the check comes to if it is one too many. */
  Optional<Outcome> beginTerm() {
    terms++;
    return terms <= SpfLimits.TERMS
        ? Optional.empty()
        : Optional.of(
            Outcome.of(SpfResult.PERMERROR, "more than " + SpfLimits.TERMS + " terms ask DNS"));
  }

  CompletionStage<Answer<String>> texts(String name) {
    return DnsName.isValid(name)
        ? names.texts(name)
        : Stages.done(new Answer.Nothing<String>(true));
  }

  /** The name that a term of this domain's record is about; its own where it says none. */
  CompletionStage<String> name(Optional<MacroString> written, String domain) {
    return written
        .map(text -> expand(text, domain, SpfLimits.NAME).thenApply(DnsName::fitting))
        .orElseGet(() -> Stages.done(domain));
  }

  /** A text with its macros expanded, or more than {@code most} characters of its end. */
  CompletionStage<String> expand(MacroString text, String domain, int most) {
    return text.has('p')
        ? clientNames().thenApply(its -> text.expand(values(domain, its.shownTo(domain)), most))
        : Stages.done(text.expand(values(domain, MacroValues.UNKNOWN), most));
  }

  private MacroValues values(String domain, String hostName) {
    return new MacroValues(claim, domain, hostName, receiver, now);
  }

  private CompletionStage<ClientNames> clientNames() {
    if (clientNames.isEmpty()) {
      clientNames = Optional.of(ClientNames.of(claim.client(), names));
    }
    return clientNames.get();
  }

  /** Any address of a host counts (RFC 7208 5.3). */
  CompletionStage<Match> isHost(String name, Prefixes prefixes) {
    return addresses(name).thenApply(found -> match(found, name, has(found, prefixes)));
  }

  private CompletionStage<Answer<InetAddress>> addresses(String host) {
    return ClientNames.addresses(host, claim.client(), names);
  }

  private boolean has(Answer<InetAddress> found, Prefixes prefixes) {
    Network around = new Network(claim.client(), prefixes.of(claim.client()));
    return found.orNone().stream().anyMatch(around::contains);
  }

  /** RFC 7208 5.7: an IPv4 address, whatever the client has. */
  CompletionStage<Match> exists(String name) {
    CompletionStage<Answer<InetAddress>> answer =
        DnsName.isValid(name) ? names.ipv4(name) : Stages.done(new Answer.Nothing<>(true));
    return answer.thenApply(found -> match(found, name, true));
  }

  /** RFC 7208 5.5. That nobody can tell the client's names is not the domain's fault. */
  CompletionStage<Match> isNamedIn(String domain) {
    return clientNames().thenApply(its -> its.isVoid() ? nothing() : Match.of(its.areIn(domain)));
  }

  /** RFC 7208 5.4. */
  CompletionStage<Match> isMailHost(String domain, Prefixes prefixes) {
    CompletionStage<Answer<String>> answer =
        DnsName.isValid(domain) ? names.mailHosts(domain) : Stages.done(new Answer.Nothing<>(true));
    return answer.thenCompose(
        found -> {
          List<String> hosts = found.orNone();
          if (hosts.isEmpty()) {
            return Stages.done(match(found, domain, false));
          } else if (hosts.size() > SpfLimits.HOSTS) {
            return Stages.done(
                Match.broken(
                    SpfResult.PERMERROR,
                    domain + " has more than " + SpfLimits.HOSTS + " hosts for its mail"));
          }
          return Stages.all(hosts, this::addresses)
              .thenApply(addresses -> anyOf(hosts, addresses, prefixes));
        });
  }

  /** The first that matches, or cannot be looked up, decides. */
  private Match anyOf(List<String> hosts, List<Answer<InetAddress>> addresses, Prefixes prefixes) {
    for (int i = 0; i < hosts.size(); i++) {
      if (addresses.get(i) instanceof Answer.Failed) {
        return unanswered(hosts.get(i));
      } else if (has(addresses.get(i), prefixes)) {
        return Match.of(true);
      }
    }
    return Match.of(false);
  }

  /** What a term's own answer says, where there is any. */
  private Match match(Answer<?> answer, String name, boolean isMatch) {
    if (answer instanceof Answer.Failed) {
      return unanswered(name);
    }
    return answer instanceof Answer.Nothing ? nothing() : Match.of(isMatch);
  }

  private static Match unanswered(String name) {
    return Match.broken(SpfResult.TEMPERROR, "DNS does not answer for " + name);
  }

  private Match nothing() {
    voidTerms++;
    return voidTerms <= SpfLimits.VOID_TERMS
        ? Match.of(false)
        : Match.broken(
            SpfResult.PERMERROR,
            "more than " + SpfLimits.VOID_TERMS + " terms ask for what DNS does not have");
  }
}
