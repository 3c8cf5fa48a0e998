package dev.staffetta.zone;

import dev.staffetta.config.DomainsSettings;
import dev.staffetta.config.IncomingSettings;
import dev.staffetta.config.ListenerSettings;
import dev.staffetta.config.RelaySettings;
import dev.staffetta.config.Service;
import dev.staffetta.config.Settings;
import dev.staffetta.dnsbl.DnsList;
import dev.staffetta.placement.MailHost;
import dev.staffetta.placement.Nodes;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.Refusal;
import dev.staffetta.relay.route.FreshDns;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Computes the DNS records that this cluster's domains should have, and checks whether they are
 * published. Works on any node: the other nodes report what it does not know itself.
 */
public final class DomainCheck implements DomainAdvice {
  /**
   * Services whose ports mail programs look for in DNS (RFC 6186 3, RFC 8314 5.1, RFC 5804 1.8).
   */
  private static final List<Service> FOR_PROGRAMS =
      List.of(
          Service.SUBMISSIONS,
          Service.SUBMISSION,
          Service.IMAPS,
          Service.IMAP,
          Service.POP3S,
          Service.SIEVE);

  /** For one question to DNS, however many it takes; who asked waits for 20 s. */
  private static final Duration PATIENCE = Duration.ofSeconds(14);

  private final DomainsSettings settings;
  private final Map<String, Optional<Integer>> services;
  private final String clientHost;
  private final Directory directory;
  private final MailHosts hosts;
  private final FreshDns dns;
  private final StrangersView strangers;
  private final Clock clock;

  /**
   * @param hostName of this node
   * @param directory of the domains
   */
  public DomainCheck(
      ActorSystem<?> system, Settings settings, String hostName, Directory directory, Nodes nodes) {
    this.settings = settings.domains();
    this.services = services(settings);
    this.clientHost = settings.domains().clientHost().orElse(hostName.toLowerCase(Locale.ROOT));
    this.directory = directory;
    this.hosts = new MailHosts(nodes);
    this.clock = Clock.systemUTC();
    RelaySettings relay = settings.relay();
    this.dns = new FreshDns(system, relay);
    this.strangers =
        new StrangersView(system, dns, relay.port(), lists(settings.incoming()), clock);
  }

  private static Map<String, Optional<Integer>> services(Settings settings) {
    Map<String, Optional<Integer>> ports = new TreeMap<>();
    for (Service service : FOR_PROGRAMS) {
      ListenerSettings listener = settings.listeners().services().get(service);
      ports.put(service.key(), Optional.of(listener.port()).filter(port -> listener.enabled()));
    }
    ListenerSettings web = settings.listeners().services().get(Service.WEB);
    for (String byHttps : List.of("https", "jmap")) {
      ports.put(byHttps, Optional.of(web.port()).filter(port -> web.enabled()));
    }
    return ports;
  }

  private static List<DnsList> lists(IncomingSettings settings) {
    return settings.lists().stream()
        .map(
            list ->
                new DnsList(
                    list.zone(),
                    DnsList.Kind.valueOf(list.entries().name()),
                    list.weight(),
                    list.answers(),
                    Optional.empty()))
        .toList();
  }

  @Override
  public CompletionStage<DomainZone> records(String domain) {
    return facts(domain)
        .thenApply(facts -> new DomainZone(domain, facts.silent(), WantedZone.of(facts)));
  }

  @Override
  public CompletionStage<DomainReport> check(String domain) {
    return facts(domain).thenCompose(this::check);
  }

  private CompletionStage<DomainReport> check(DomainFacts facts) {
    FreshDns.Look look = dns.look();
    RecordJudge judge = new RecordJudge(facts, look, clock.instant());
    List<CompletionStage<Finding>> asked =
        new ArrayList<>(
            WantedZone.of(facts).stream().map(wanted -> inTime(wanted, judge)).toList());
    PolicyCheck.of(facts, look)
        .map(policy -> inTime(policy, "mta-sts." + facts.domain(), "policy", false))
        .ifPresent(asked::add);
    return RecordJudge.all(asked)
        .thenCombine(
            strangers.of(facts.hosts(), judge, look),
            (records, reached) -> {
              List<Finding> all = new ArrayList<>(records);
              all.addAll(reached);
              return DomainReport.of(facts, all);
            });
  }

  private static CompletionStage<Finding> inTime(WantedRecords wanted, RecordJudge judge) {
    return inTime(judge.judge(wanted), wanted.name(), wanted.type(), wanted.needed());
  }

  private static CompletionStage<Finding> inTime(
      CompletionStage<Finding> asked, String name, String what, boolean isNeeded) {
    Finding late =
        new Finding(
            name,
            what,
            Finding.State.UNKNOWN,
            isNeeded,
            List.of(),
            List.of(),
            "no server answered in time");
    return asked
        .toCompletableFuture()
        .completeOnTimeout(late, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** RFC 8461 3.3: one that lacks a host would keep mail from it, so there is none then. */
  @Override
  public CompletionStage<String> tlsPolicy() {
    return hosts
        .now()
        .thenApply(
            known -> {
              if (!known.silent().isEmpty() || settings.mtaSts() == DomainsSettings.MtaSts.NONE) {
                throw new Refusal(Refusal.Code.UNAVAILABLE, "there is no policy now");
              }
              return TlsPolicyText.of(
                      settings.mtaSts(), known.hosts().stream().map(MailHost::name).toList())
                  .text();
            });
  }

  private CompletionStage<DomainFacts> facts(String domain) {
    return directory
        .domains()
        .thenCompose(
            domains ->
                domains.contains(domain)
                    ? directory.dkimKeys(domain)
                    : CompletableFuture.failedStage(
                        new Refusal(
                            Refusal.Code.NONEXISTENT,
                            "there is no domain " + domain + " here; 'staffetta domain add' it")))
        .thenCombine(
            hosts.now(),
            (keys, nodes) ->
                new DomainFacts(
                    domain, nodes.hosts(), nodes.silent(), clientHost, services, keys, settings));
  }
}
