package dev.staffetta.incoming;

import dev.staffetta.authentication.ForgedResults;
import dev.staffetta.config.IncomingSettings;
import dev.staffetta.config.Network;
import dev.staffetta.config.RelayDnsSettings;
import dev.staffetta.dkim.DkimVerifier;
import dev.staffetta.dmarc.AuthorReader;
import dev.staffetta.dmarc.DmarcCheck;
import dev.staffetta.dmarc.DmarcResult;
import dev.staffetta.dmarc.report.ReportedMail;
import dev.staffetta.dnsbl.DnsList;
import dev.staffetta.dnsbl.DnsLists;
import dev.staffetta.incoming.contacts.Comebacks;
import dev.staffetta.incoming.learning.Readers;
import dev.staffetta.ports.Examiner;
import dev.staffetta.ports.Names;
import dev.staffetta.spf.SpfCheck;
import dev.staffetta.spf.SpfClaim;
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
 * A node's {@link Examiner}, which checks inbound mail according to the standards and the settings.
 */
public final class IncomingChecks implements Examiner {
  private static final List<Network> LOOPBACK =
      List.of(Network.parse("127.0.0.0/8"), Network.parse("::1"));

  /** Where the settings name none. */
  static final Filter NO_FILTER =
      (arrival, envelope, message) -> CompletableFuture.completedStage(Filter.Opinion.NONE);

  private final IncomingSettings settings;
  private final List<Network> trusted;
  private final String hostName;
  private final Names names;
  private final Clock clock;
  private final DkimVerifier signatures;
  private final DnsLists lists;
  private final Filter filter;
  private final Verdicts verdicts;
  private final Conduct conduct;

  /**
   * Those that the settings ask for; none where they turn them off.
   *
   * @param hostName by which this node says what it checked
   * @param acquaintances of those who get the mail
   * @param comebacks of mail that had to come again, where the settings want that
   * @param reports get what is told to the domains of authors
   */
  public static Optional<Examiner> of(
      ActorSystem<?> system,
      IncomingSettings settings,
      RelayDnsSettings dns,
      String hostName,
      Names names,
      Clock clock,
      Acquaintances acquaintances,
      Comebacks comebacks,
      BiConsumer<DmarcResult.Published, ReportedMail> reports,
      MeterRegistry meters) {
    Filter filter =
        settings
            .rspamd()
            .<Filter>map(
                there -> new LenientFilter(new Rspamd(system, there, names), there.isNeeded()))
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
        SharedConduct.of(
            system,
            names,
            settings.longestWait(),
            settings.isDeferring() ? comebacks::isNew : Conduct.Newcomers.NONE),
        meters);
  }

  /** Who besides this cluster learns from what readers teach, by the settings. */
  public static Readers.Tutor tutor(ActorSystem<?> system, IncomingSettings settings, Names names) {
    return settings
        .rspamd()
        .<Readers.Tutor>map(there -> new Rspamd(system, there, names))
        .orElse(Readers.Tutor.NONE);
  }

  static Optional<Examiner> of(
      IncomingSettings settings,
      RelayDnsSettings dns,
      String hostName,
      Names names,
      Clock clock,
      Filter filter,
      Acquaintances acquaintances,
      BiConsumer<DmarcResult.Published, ReportedMail> reports,
      Conduct conduct,
      MeterRegistry meters) {
    // Whoever names name servers has some to test with, or means it.
    List<Network> trusted =
        settings.trusted().orElseGet(() -> dns.servers().isEmpty() ? LOOPBACK : List.of());
    return settings.isChecked()
        ? Optional.of(
            new IncomingChecks(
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

  private IncomingChecks(
      IncomingSettings settings,
      List<Network> trusted,
      String hostName,
      Names names,
      Clock clock,
      Filter filter,
      Acquaintances acquaintances,
      BiConsumer<DmarcResult.Published, ReportedMail> reports,
      Conduct conduct,
      MeterRegistry meters) {
    this.settings = settings;
    this.trusted = List.copyOf(trusted);
    this.hostName = hostName;
    this.names = names;
    this.clock = clock;
    this.signatures = new DkimVerifier(name -> names.texts(name).thenApply(Names.Answer::known));
    this.lists =
        new DnsLists(settings.lists().stream().map(IncomingChecks::list).toList(), names, clock);
    this.filter = filter;
    this.conduct = conduct;
    this.verdicts =
        new Verdicts(
            new Consequences(settings), acquaintances, reports, new Tally(meters, lists), hostName);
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
  public CompletionStage<Duration> welcome(InetAddress client) {
    return isTrusted(client)
        ? CompletableFuture.completedStage(Duration.ZERO)
        : conduct.welcome(client);
  }

  @Override
  public Duration offended(InetAddress client, Offence offence) {
    return isTrusted(client) ? Duration.ZERO : conduct.offended(client, offence);
  }

  private boolean isTrusted(InetAddress client) {
    return trusted.stream().anyMatch(network -> network.contains(client));
  }

  @Override
  public Examination begin(Arrival arrival) {
    ForgedResults cleaned = new ForgedResults(Set.of(hostName));
    if (isTrusted(arrival.client())) {
      return new TrustedMail(cleaned);
    }
    return new StrangersMail(
        arrival,
        cleaned,
        SpfCheck.of(
            new SpfClaim(arrival.client(), arrival.greeting(), arrival.sender()),
            hostName,
            clock.instant(),
            names),
        signatures.start(clock.instant()),
        new AuthorReader(),
        new StrangersMail.Later(
            conduct, new DmarcCheck(names), lists, filter, verdicts, settings.timeout()));
  }
}
