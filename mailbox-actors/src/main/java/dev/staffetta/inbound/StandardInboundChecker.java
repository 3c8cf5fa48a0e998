package dev.staffetta.inbound;

import dev.staffetta.authentication.ForgedResultsFilter;
import dev.staffetta.config.IncomingSettings;
import dev.staffetta.config.IpNetwork;
import dev.staffetta.config.RelayDnsSettings;
import dev.staffetta.dkim.DkimVerifier;
import dev.staffetta.dmarc.AuthorDomainExtractor;
import dev.staffetta.dmarc.DmarcCheck;
import dev.staffetta.dmarc.DmarcResult;
import dev.staffetta.dmarc.report.DmarcReportedMessage;
import dev.staffetta.dnsbl.DnsList;
import dev.staffetta.dnsbl.DnsListChecker;
import dev.staffetta.inbound.correspondents.Greylist;
import dev.staffetta.inbound.spamtraining.SpamFilterService;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.InboundChecker;
import dev.staffetta.spf.SpfCheck;
import dev.staffetta.spf.SpfRequest;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A node's {@link InboundChecker}, which checks inbound mail according to the standards and the
 * settings.
 */
public final class StandardInboundChecker implements InboundChecker {
  private static final List<IpNetwork> LOOPBACK =
      List.of(IpNetwork.parse("127.0.0.0/8"), IpNetwork.parse("::1"));

  /** Where the settings name none. */
  static final ContentFilter NO_FILTER =
      (arrival, envelope, message) ->
          CompletableFuture.completedStage(ContentFilter.FilterResult.NONE);

  private final IncomingSettings settings;
  private final List<IpNetwork> trusted;
  private final String hostName;
  private final DnsResolver names;
  private final Clock clock;
  private final DkimVerifier signatures;
  private final DnsListChecker lists;
  private final ContentFilter filter;
  private final InboundVerdictResolver verdicts;
  private final ClientBehaviorTracker conduct;

  /**
   * Those that the settings ask for; none where they turn them off.
   *
   * @param hostName by which this node says what it checked
   * @param acquaintances of those who get the mail
   * @param comebacks of mail that had to come again, where the settings want that
   * @param reports get what is told to the domains of authors
   */
  public static Optional<InboundChecker> of(
      ActorSystem<?> system,
      IncomingSettings settings,
      RelayDnsSettings dns,
      String hostName,
      DnsResolver names,
      Clock clock,
      KnownSenderLookup acquaintances,
      Greylist comebacks,
      BiConsumer<DmarcResult.PublishedRecord, DmarcReportedMessage> reports,
      MeterRegistry meters) {
    ContentFilter filter =
        settings
            .rspamd()
            .<ContentFilter>map(
                there ->
                    new FallbackContentFilter(
                        new RspamdClient(system, there, names), there.isNeeded()))
            .orElse(NO_FILTER);
    return of(
        settings,
        dns,
        hostName,
        names,
        clock,
        filter,
        acquaintances,
        reports,
        ClientBehaviorBroadcaster.of(
            system,
            names,
            settings.longestWait(),
            settings.isDeferring() ? comebacks::isNew : ClientBehaviorTracker.GreylistLookup.NONE),
        meters);
  }

  /** Who besides this cluster learns from what readers teach, by the settings. */
  public static SpamFilterService.ExternalTrainer externalTrainer(
      ActorSystem<?> system, IncomingSettings settings, DnsResolver names) {
    return settings
        .rspamd()
        .<SpamFilterService.ExternalTrainer>map(there -> new RspamdClient(system, there, names))
        .orElse(SpamFilterService.ExternalTrainer.NONE);
  }

  static Optional<InboundChecker> of(
      IncomingSettings settings,
      RelayDnsSettings dns,
      String hostName,
      DnsResolver names,
      Clock clock,
      ContentFilter filter,
      KnownSenderLookup acquaintances,
      BiConsumer<DmarcResult.PublishedRecord, DmarcReportedMessage> reports,
      ClientBehaviorTracker conduct,
      MeterRegistry meters) {
    // Whoever names name servers has some to test with, or means it.
    List<IpNetwork> trusted =
        settings.trusted().orElseGet(() -> dns.servers().isEmpty() ? LOOPBACK : List.of());
    return settings.isChecked()
        ? Optional.of(
            new StandardInboundChecker(
                settings,
                trusted,
                hostName,
                names,
                clock,
                filter,
                acquaintances,
                reports,
                conduct,
                meters))
        : Optional.empty();
  }

  private StandardInboundChecker(
      IncomingSettings settings,
      List<IpNetwork> trusted,
      String hostName,
      DnsResolver names,
      Clock clock,
      ContentFilter filter,
      KnownSenderLookup acquaintances,
      BiConsumer<DmarcResult.PublishedRecord, DmarcReportedMessage> reports,
      ClientBehaviorTracker conduct,
      MeterRegistry meters) {
    this.settings = settings;
    this.trusted = List.copyOf(trusted);
    this.hostName = hostName;
    this.names = names;
    this.clock = clock;
    this.signatures =
        new DkimVerifier(name -> names.txtRecords(name).thenApply(DnsResolver.Answer::known));
    this.lists =
        new DnsListChecker(
            settings.lists().stream().map(StandardInboundChecker::list).toList(), names, clock);
    this.filter = filter;
    this.conduct = conduct;
    this.verdicts =
        new InboundVerdictResolver(
            new InboundPolicy(settings),
            acquaintances,
            reports,
            new InboundMetrics(meters, lists),
            hostName);
  }

  private static DnsList list(IncomingSettings.DnsList list) {
    return new DnsList(
        list.zone(),
        DnsList.Kind.valueOf(list.entries().name()),
        list.weight(),
        list.answers(),
        Optional.empty());
  }

  @Override
  public CompletionStage<Duration> greetingDelay(InetAddress client) {
    return isTrusted(client)
        ? CompletableFuture.completedStage(Duration.ZERO)
        : conduct.greetingDelay(client);
  }

  @Override
  public Duration recordOffence(InetAddress client, Offence offence) {
    return isTrusted(client) ? Duration.ZERO : conduct.recordOffence(client, offence);
  }

  private boolean isTrusted(InetAddress client) {
    return trusted.stream().anyMatch(network -> network.contains(client));
  }

  @Override
  public MessageCheck begin(Arrival arrival) {
    ForgedResultsFilter cleaned = new ForgedResultsFilter(Set.of(hostName));
    if (isTrusted(arrival.client())) {
      return new TrustedMessageCheck(cleaned);
    }
    return new UntrustedMessageCheck(
        arrival,
        cleaned,
        SpfCheck.of(
            new SpfRequest(arrival.client(), arrival.greeting(), arrival.sender()),
            hostName,
            clock.instant(),
            names),
        signatures.start(clock.instant()),
        new AuthorDomainExtractor(),
        new UntrustedMessageCheck.CheckContext(
            conduct, new DmarcCheck(names), lists, filter, verdicts, settings.timeout()));
  }
}
