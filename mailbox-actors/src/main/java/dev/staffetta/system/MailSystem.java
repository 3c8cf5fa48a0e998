package dev.staffetta.system;

import dev.staffetta.account.LoginRestorer;
import dev.staffetta.admission.AdmissionControl;
import dev.staffetta.certificate.CertificateStore;
import dev.staffetta.config.AccountSettings;
import dev.staffetta.config.DeliverySettings;
import dev.staffetta.config.IncomingSettings;
import dev.staffetta.config.MailboxSettings;
import dev.staffetta.config.RelaySettings;
import dev.staffetta.config.RelayTlsSettings;
import dev.staffetta.domain.dkim.DkimKeyRestorer;
import dev.staffetta.inbound.dmarcreports.DmarcReportService;
import dev.staffetta.inbound.spamtraining.SpamTrainingMailboxes;
import dev.staffetta.inbound.spamtraining.SpamVerdictExplainer;
import dev.staffetta.model.MailProtocol;
import dev.staffetta.placement.ClusterNodeService;
import dev.staffetta.placement.NodeProfile;
import dev.staffetta.ports.Accounts;
import dev.staffetta.ports.AppPasswords;
import dev.staffetta.ports.BrowserSessions;
import dev.staffetta.ports.ChangeFeed;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.DeclaredPasswords;
import dev.staffetta.ports.DeliveryService;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.DkimRotation;
import dev.staffetta.ports.DkimSigningService;
import dev.staffetta.ports.DnsResolver;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Identities;
import dev.staffetta.ports.InboundChecker;
import dev.staffetta.ports.MailTrace;
import dev.staffetta.ports.MailboxImports;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.QueueAdmin;
import dev.staffetta.ports.SendAs;
import dev.staffetta.ports.SenderListStore;
import dev.staffetta.ports.SendingLimits;
import dev.staffetta.ports.SieveScriptStore;
import dev.staffetta.ports.SingleSignOn;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.TwoFactorAuth;
import dev.staffetta.ports.UsageReport;
import dev.staffetta.ports.VacationSettingsStore;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.relay.ShardedRelayQueues;
import dev.staffetta.relay.route.MxRouteResolver;
import dev.staffetta.relay.route.RouteResolver;
import dev.staffetta.relay.tlsrpt.TlsCountingTransport;
import dev.staffetta.relay.tlsrpt.TlsReporter;
import dev.staffetta.relay.tlsrpt.TlsResultCollector;
import dev.staffetta.sharing.StoredSharing;
import dev.staffetta.smtp.client.MailTransport;
import dev.staffetta.smtp.client.SmtpTransport;
import dev.staffetta.store.Store;
import dev.staffetta.store.content.StoredContentStore;
import dev.staffetta.undelete.Undelete;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The entities on one node and the ports over them.
 *
 * <p>Before it starts, the actor system must be a member of a cluster (of one, it may have joined
 * itself), and the store be installed in it ({@code StoreExtension}).
 */
public final class MailSystem implements AutoCloseable {
  private final MailSystemWiring parts;

  /**
   * The settings of what is started here.
   *
   * @param hostName of this node, as in its greetings
   */
  public record Settings(
      String hostName,
      AccountSettings accounts,
      MailboxSettings mailboxes,
      DeliverySettings delivery,
      RelaySettings relay,
      IncomingSettings incoming,
      NodeProfile placement) {

    /** With the default placement. */
    public Settings(
        String hostName,
        AccountSettings accounts,
        MailboxSettings mailboxes,
        DeliverySettings delivery,
        RelaySettings relay,
        IncomingSettings incoming) {
      this(hostName, accounts, mailboxes, delivery, relay, incoming, NodeProfile.DEFAULT);
    }
  }

  /**
   * What is not of this cluster.
   *
   * @param routes find the way of mail that leaves
   * @param transport sends it
   * @param names what checks of incoming mail ask of DNS
   */
  public record ExternalServices(
      RouteResolver routes, MailTransport transport, DnsResolver names, Clock clock) {}

  private MailSystem(MailSystemWiring parts) {
    this.parts = parts;
  }

  /**
   * Starts everything.
   *
   * @param contents of {@code store}
   * @param spoolDirectory is emptied
   * @param metering where is told what is done
   */
  public static MailSystem start(
      ActorSystem<?> system,
      Settings settings,
      Store store,
      StoredContentStore contents,
      Path spoolDirectory,
      ShardedRelayQueues.Metering metering)
      throws IOException {
    Optional<RelayTlsSettings.Report> report = settings.relay().tls().report();
    Clock clock = Clock.systemUTC();
    TlsResultCollector results =
        report.isPresent() ? TlsResultCollector.collecting(clock) : TlsResultCollector.none();
    MxRouteResolver.NodeResolvers way =
        MxRouteResolver.start(system, settings.relay(), settings.hostName(), results);
    MailTransport transport =
        new TlsCountingTransport(
            new SmtpTransport(system, settings.hostName(), settings.relay().client()), results);
    MailSystem mail =
        start(
            system,
            settings,
            store,
            contents,
            spoolDirectory,
            new ExternalServices(way.routes(), transport, way.names(), clock),
            metering);
    report.ifPresent(
        to ->
            TlsReporter.start(
                system,
                new TlsReporter.Dependencies(
                    to,
                    results,
                    way.reports(),
                    mail.deliveries(),
                    mail.signatures(),
                    transport,
                    spoolDirectory.resolveSibling("tls-results.json"),
                    clock)));
    return mail;
  }

  /** Starts everything, with another way out. */
  public static MailSystem start(
      ActorSystem<?> system,
      Settings settings,
      Store store,
      StoredContentStore contents,
      Path spoolDirectory,
      ExternalServices outside,
      ShardedRelayQueues.Metering metering)
      throws IOException {
    return new MailSystem(
        new MailSystemWiring(system, settings, store, contents, spoolDirectory, outside, metering));
  }

  /** Who may log in by a protocol. */
  public Accounts accounts(MailProtocol protocol) {
    return parts.logins.accounts(protocol);
  }

  public AppPasswords appPasswords() {
    return parts.logins.appPasswords();
  }

  public BrowserSessions browserSessions() {
    return parts.logins.browserSessions();
  }

  public SingleSignOn singleSignOn() {
    return parts.logins.singleSignOn();
  }

  public TwoFactorAuth twoFactorAuth() {
    return parts.logins.twoFactorAuth();
  }

  /** Who judges mail from other servers; empty: it is taken as it is. */
  public Optional<InboundChecker> inboundChecker() {
    return parts.examiner;
  }

  public Folders folders() {
    return parts.folders;
  }

  /**
   * For restores: a folder that is created here inherits no grants, as it may have been private.
   */
  public Folders unsharedFolders() {
    return parts.unsharedFolders;
  }

  /** The grants between accounts. */
  public StoredSharing sharing() {
    return parts.sharing;
  }

  /** As whom users may send, and the filing of such mail. */
  public SendAs sendAs() {
    return parts.teamSent;
  }

  /** Those of people, who teach by what they do with their mail. */
  public Mailboxes mailboxes() {
    return new SpamTrainingMailboxes(parts.teamSent, parts.folders, parts.readers);
  }

  /** Adds messages from other servers to mailboxes, with their UIDs. */
  public MailboxImports imports() {
    return parts.imports;
  }

  /** Which folders of an account have changed. */
  public ChangeFeed changeFeed() {
    return parts.changeFeed;
  }

  /** The mails of an account, over all its mailboxes. */
  public EmailIndex emailIndex() {
    return parts.mails;
  }

  public ContentStore contents() {
    return parts.contents;
  }

  /** How this node is shared among accounts. */
  public AdmissionControl admission() {
    return parts.admission;
  }

  /** What is remembered for accounts beside their mail. */
  public AccountDataStore accountData() {
    return parts.accountData;
  }

  /** Rules by which accounts have their mail sorted. */
  public SieveScriptStore scripts() {
    return parts.rules.scripts();
  }

  /** What is answered for who is away. */
  public VacationSettingsStore vacationSettings() {
    return parts.rules.vacationSettings();
  }

  /** The allow and block lists of accounts. */
  public SenderListStore senderLists() {
    return parts.rules.senderLists();
  }

  /** Deleted mail and removed accounts that can be restored. */
  public Undelete undelete() {
    return parts.undelete;
  }

  public DeliveryService deliveries() {
    return parts.deliveries;
  }

  public Directory directory() {
    return parts.directory;
  }

  /** Renames, suspensions and alias domains. */
  public Identities identities() {
    return parts.directory.identities();
  }

  public DeclaredPasswords declaredPasswords() {
    return parts.declaredPasswords;
  }

  public DomainSettingsStore domainSettings() {
    return parts.domainSettings;
  }

  public UsageReport usage() {
    return parts.limits.usage;
  }

  public SendingLimits sendingLimits() {
    return parts.limits.rates;
  }

  public DkimRotation dkimRotation() {
    return parts.dkimRotation;
  }

  /** The deliveries and refusals of all nodes. */
  public MailTrace trace() {
    return parts.trace;
  }

  public DkimKeyRestorer dkimKeyRestorer() {
    return parts.dkimKeyRestorer;
  }

  public LoginRestorer loginRestorer() {
    return parts.loginRestorer;
  }

  public Spool spool() {
    return parts.spool;
  }

  /** With the keys of the domains. */
  public DkimSigningService signatures() {
    return parts.signatures;
  }

  /** Finishes what is on its way to other servers; completes then, or after some seconds. */
  public CompletionStage<Void> drain() {
    return parts.relay.drain();
  }

  /** The mail that waits for other servers. */
  public QueueAdmin queues() {
    return parts.queues;
  }

  /** What domains are told of their mail, and tell ours. */
  public DmarcReportService reports() {
    return parts.reports;
  }

  /** Why mail is taken for junk. */
  public SpamVerdictExplainer spamReasons() {
    return parts.junkReasons;
  }

  /** Certificates and what belongs to them, which all nodes have in common. */
  public CertificateStore certificateStore() {
    return parts.papers;
  }

  /** The nodes of the cluster. */
  public ClusterNodeService nodes() {
    return parts.nodes;
  }

  /** Stops what the actor system does not stop by itself. */
  @Override
  public void close() {
    parts.close();
  }
}
