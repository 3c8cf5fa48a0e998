package dev.staffetta.system;

import dev.staffetta.account.AccountRetention;
import dev.staffetta.account.BulkAccountCreator;
import dev.staffetta.account.CredentialStore;
import dev.staffetta.account.LoginRestorer;
import dev.staffetta.account.ReplicaMailboxFinder;
import dev.staffetta.account.ShardedFolders;
import dev.staffetta.account.StoredDeclaredPasswords;
import dev.staffetta.account.WeakHashUpgrader;
import dev.staffetta.account.oidc.OidcClient;
import dev.staffetta.account.oidc.ProviderRegistry;
import dev.staffetta.admission.AdmissionControl;
import dev.staffetta.certificate.CertificateStore;
import dev.staffetta.config.DeliverySettings;
import dev.staffetta.delivery.ClusterDeliveryService;
import dev.staffetta.delivery.DeliveringDsnSender;
import dev.staffetta.delivery.DeliveryFanOut;
import dev.staffetta.delivery.ListCopies;
import dev.staffetta.delivery.NodeSpool;
import dev.staffetta.domain.ShardedDirectory;
import dev.staffetta.domain.account.AccountAddresses;
import dev.staffetta.domain.account.SieveFlagUpdater;
import dev.staffetta.domain.dkim.DkimKeyRestorer;
import dev.staffetta.domain.dkim.ShardedDkimSigningService;
import dev.staffetta.domain.entity.AddressResolution;
import dev.staffetta.domain.recipient.RecipientResolver;
import dev.staffetta.domain.recipient.ShardedDomainSettings;
import dev.staffetta.domain.registry.DomainRemovals;
import dev.staffetta.domain.rotation.DkimKeyRotator;
import dev.staffetta.domain.rotation.RotationSchedule;
import dev.staffetta.emailindex.AccountDataBroadcast;
import dev.staffetta.emailindex.ShardedChangeFeed;
import dev.staffetta.emailindex.ShardedEmailIndex;
import dev.staffetta.fulltext.IndexedContentStore;
import dev.staffetta.fulltext.ReplicaTextIndex;
import dev.staffetta.inbound.KnownSenderLookup;
import dev.staffetta.inbound.StandardInboundChecker;
import dev.staffetta.inbound.dmarcreports.DmarcReportReceiver;
import dev.staffetta.inbound.dmarcreports.DmarcReportSender;
import dev.staffetta.inbound.dmarcreports.DmarcReportService;
import dev.staffetta.inbound.spamtraining.SpamFilterService;
import dev.staffetta.inbound.spamtraining.SpamVerdictExplainer;
import dev.staffetta.jmap.mail.index.AccountEmailIndex;
import dev.staffetta.jmap.mail.index.EmailSearchTextCache;
import dev.staffetta.jmap.mail.index.IndexMemoryLimiter;
import dev.staffetta.limits.DomainQuotas;
import dev.staffetta.limits.QuotaWarningSender;
import dev.staffetta.mailbox.MailboxCommand;
import dev.staffetta.mailbox.ReplicaMailboxReader;
import dev.staffetta.mailbox.ShardedMailboxImports;
import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.membership.ClusterMembership;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.MailProtocol;
import dev.staffetta.placement.ClusterNodeService;
import dev.staffetta.ports.ChangeFeed;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.DirectoryListing;
import dev.staffetta.ports.DkimRotation;
import dev.staffetta.ports.DkimSigningService;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.InboundChecker;
import dev.staffetta.ports.MailTrace;
import dev.staffetta.ports.MailboxImports;
import dev.staffetta.ports.PendingMoves;
import dev.staffetta.ports.QueueAdmin;
import dev.staffetta.ports.Spool;
import dev.staffetta.relay.ShardedRelayQueues;
import dev.staffetta.relay.route.DomainRelayRoutes;
import dev.staffetta.relay.route.OutboundAddressFilter;
import dev.staffetta.sharding.DeadLetterRejector;
import dev.staffetta.sharding.EntityHostFactory;
import dev.staffetta.sharding.EntitySharding;
import dev.staffetta.sharding.Feature;
import dev.staffetta.sharding.PartitionLeaderRegistry;
import dev.staffetta.sharding.ResidentEntities;
import dev.staffetta.sharding.RollingUpgradeGate;
import dev.staffetta.sharing.StoredSharing;
import dev.staffetta.sharing.TeamSentFolder;
import dev.staffetta.sievefilter.AutomaticMessageSender;
import dev.staffetta.sievefilter.DuplicateTracker;
import dev.staffetta.sievefilter.FilterSettingsStore;
import dev.staffetta.sievefilter.OperatorScripts;
import dev.staffetta.sievefilter.SieveFilterRunner;
import dev.staffetta.sievefilter.SieveMailboxReader;
import dev.staffetta.sievefilter.VacationReplyComposer;
import dev.staffetta.smtp.message.AuthorVerifier;
import dev.staffetta.splitdelivery.SplitDelivery;
import dev.staffetta.store.Store;
import dev.staffetta.store.accountdata.StoredAccountNoteStore;
import dev.staffetta.store.api.DiskState;
import dev.staffetta.store.content.StoredContentStore;
import dev.staffetta.trace.ClusterTrace;
import dev.staffetta.trace.NodeTrace;
import dev.staffetta.undelete.Undelete;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.stream.Materializer;

/** The components of a {@link MailSystem}, constructed in dependency order. */
final class MailSystemWiring implements AutoCloseable {
  /** Indexing a large account for the first time takes several seconds. */
  private static final EntitySharding.Timeouts INDEX_TIMEOUTS =
      new EntitySharding.Timeouts(
          Duration.ofSeconds(30), Duration.ofSeconds(60), Duration.ofMillis(100));

  /** The share of the heap for cached search text. */
  private static final int SEARCH_TEXT_MEMORY_DIVISOR = 16;

  /** The share of the heap for the JMAP indexes of active accounts. */
  private static final int EMAIL_INDEX_MEMORY_DIVISOR = 8;

  /** The share of the heap for mailboxes, accounts and domains that no session has open. */
  private static final int ENTITY_MEMORY_DIVISOR = 8;

  final AuthenticationServices authentication;
  final Folders folders;
  final Folders unsharedFolders;
  final StoredSharing sharing;
  final TeamSentFolder teamSent;
  final ShardedMailboxes mailboxes;
  final MailboxImports imports;
  final EmailIndex emailIndex;
  final ChangeFeed changeFeed;
  final ContentStore contents;
  final AdmissionControl admission;
  final StoredAccountNoteStore accountData;
  final FilterSettingsStore filterSettings;
  final ReplicaTextIndex textIndex;
  final ClusterDeliveryService deliveries;
  final ShardedDirectory directory;
  final StoredDeclaredPasswords declaredPasswords;
  final DomainSettingsStore domainSettings;
  final DkimKeyRestorer dkimKeyRestorer;
  final LoginRestorer loginRestorer;
  final LimitServices limits;
  final NodeTrace deliveryLog;
  final MailTrace trace;
  final DkimRotation dkimRotation;
  final Spool spool;
  final DkimSigningService signatures;
  final QueueAdmin queues;
  final Optional<InboundChecker> inboundChecker;
  final SpamFilterService spamFilter;
  final DmarcReportService reports;
  final SpamVerdictExplainer spamReasons;
  final ShardedRelayQueues relay;
  final ClusterNodeService nodes;
  final CertificateStore certificateStore;
  final WeakHashUpgrader hashUpgrader;
  final Undelete undelete;

  MailSystemWiring(
      ActorSystem<?> system,
      MailSystem.Settings settings,
      Store store,
      StoredContentStore contents,
      Path spoolDirectory,
      MailSystem.ExternalServices external,
      ShardedRelayQueues.Metering metering)
      throws IOException {
    OperatorScripts operatorScripts = OperatorScripts.load(settings.delivery().sieve());
    Clock clock = Clock.systemUTC();
    Clock expiryClock = store.clock().earliest(external.clock());
    Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    EntitySharding.Timeouts timeout =
        new EntitySharding.Timeouts(
            settings.delivery().attempt(),
            settings.delivery().deadline(),
            settings.delivery().pause());
    EntitySharding shards = new EntitySharding(system, new StorePartitionAccess(store), timeout);
    PartitionLeaderRegistry.of(system).start(system, store);
    EntityHostFactory hosts =
        new StoreEntityHostFactory(
            store, new ResidentEntities(Runtime.getRuntime().maxMemory() / ENTITY_MEMORY_DIVISOR));
    this.spool =
        new NodeSpool(
            spoolDirectory,
            settings.delivery().spool(),
            blocking,
            () -> store.diskState() == DiskState.ROOMY);
    this.textIndex =
        ReplicaTextIndex.start(
            store,
            new ReplicaMailboxReader(system, store),
            contents,
            contents.admission(),
            spoolDirectory.resolveSibling("search"));
    this.contents = new IndexedContentStore(contents, textIndex);
    this.admission = contents.admission();
    this.mailboxes =
        new ShardedMailboxes(
            shards,
            timeout,
            contents,
            settings.mailboxes().renewAfter(),
            account -> undelete().retention(account));
    this.unsharedFolders =
        new ShardedFolders(
            shards,
            new RollingUpgradeGate(system),
            mailbox ->
                shards.ask(
                    shards.entity(ShardedMailboxes.TYPE, mailbox.toString()),
                    MailboxCommand.DeleteEmpty::new),
            (account, which) -> undelete().beforeFolderDeletion(account, which));
    AccountDataBroadcast broadcast = new AccountDataBroadcast(system);
    this.accountData =
        StoredAccountNoteStore.start(
            system, store, clock, new RollingUpgradeGate(system)::hasLevel, broadcast);
    RecipientResolver recipients = new RecipientResolver(system, store, shards);
    AccountAddresses addresses = new AccountAddresses(recipients, accountData);
    this.dkimKeyRestorer = new DkimKeyRestorer(shards);
    this.loginRestorer = new LoginRestorer(shards, new RollingUpgradeGate(system));
    DomainSettingsStore storedSettings =
        new ShardedDomainSettings(
            shards,
            recipients,
            new RollingUpgradeGate(system),
            (domain, names) -> undelete().afterSettingsChange(domain, names));
    ProviderRegistry providers =
        new ProviderRegistry(store, storedSettings, new RollingUpgradeGate(system), clock);
    this.domainSettings = providers.indexedSettings();
    this.sharing =
        new StoredSharing(
            system,
            new StoredSharing.Dependencies(
                store, accountData, unsharedFolders, addresses, domainSettings, this::listing),
            clock);
    this.folders = sharing.inheritingFolders();
    this.limits =
        new LimitServices(
            system,
            store,
            shards,
            settings.accounts(),
            accountData,
            domainSettings,
            recipients,
            addresses,
            this::listing,
            clock);
    this.authentication =
        new AuthenticationServices(
            system,
            shards,
            timeout,
            settings.accounts(),
            addresses,
            this::addAccount,
            providers,
            new OidcClient(
                system,
                blocking,
                new OutboundAddressFilter(settings.relay().dns().allowedNetworks())::allows,
                clock,
                metering.registry()),
            accountData,
            limits.rates,
            clock,
            metering.registry());
    DomainQuotas quotas = limits.quotas;
    this.teamSent = new TeamSentFolder(sharing, folders, mailboxes, quotas, accountData, clock);
    this.imports = new ShardedMailboxImports(system, shards, store, contents, mailboxes, quotas);
    this.spamFilter =
        SpamFilterService.start(
            shards,
            settings.incoming().learning(),
            contents,
            addresses::withCurrentAddress,
            StandardInboundChecker.externalTrainer(system, settings.incoming(), external.names()),
            Materializer.matFromSystem(system),
            clock,
            hosts);
    DmarcReportService reports = DmarcReportService.start(shards, expiryClock, hosts);

    this.declaredPasswords =
        new StoredDeclaredPasswords(
            new CredentialStore(system, shards),
            accountData,
            authentication.passwords(),
            authentication.revocations());
    this.directory =
        new ShardedDirectory(
            system,
            store,
            shards,
            authentication.passwords(),
            authentication.revocations(),
            new BulkAccountCreator(system, shards, settings.accounts(), clock),
            recipients,
            addresses,
            domainSettings,
            quotas,
            postmaster(settings.delivery()),
            new ShardedDirectory.ChangeListener() {
              @Override
              public CompletionStage<Done> forgetDomain(String domain) {
                return new DomainRemovals(store)
                    .record(domain, store.clock().latest().instant())
                    .thenCompose(recorded -> limits.rates.forgetDomain(domain))
                    .thenCompose(forgotten -> spamFilter.forgetDomain(domain));
              }

              @Override
              public CompletionStage<Boolean> beforeRemoval(AccountId account) {
                return undelete().beforeAccountRemoval(account);
              }

              @Override
              public CompletionStage<Void> beforePasswordChange(AccountId account) {
                return declaredPasswords.forget(account);
              }

              @Override
              public void changed(AccountId account) {
                broadcast.announce(account);
              }
            });
    this.signatures =
        new ShardedDkimSigningService(shards, clock, Materializer.matFromSystem(system));
    this.filterSettings =
        new FilterSettingsStore(
            accountData,
            new SieveFlagUpdater(shards, addresses),
            new RollingUpgradeGate(system).of(Feature.SENDER_LISTS),
            new RollingUpgradeGate(system).of(Feature.SIEVE_METADATA));
    this.undelete =
        new Undelete(
            system,
            settings.mailboxes().undelete(),
            new Undelete.Dependencies(
                store,
                directory,
                domainSettings,
                unsharedFolders,
                mailboxes,
                contents,
                filterSettings,
                accountData,
                new AccountRetention(shards, authentication.passwords())),
            new RollingUpgradeGate(system).of(Feature.UNDELETE));
    this.deliveryLog =
        new NodeTrace(
            spoolDirectory.resolveSibling("trace"),
            store.peerAddress().node(),
            settings.delivery().trace(),
            clock,
            store.clock().earliest(),
            () -> store.diskState() == DiskState.ROOMY);
    this.trace = new ClusterTrace(system, store, deliveryLog);
    SplitDelivery split =
        new SplitDelivery(recipients, domainSettings, external.routes(), external.transport());
    this.deliveries =
        new ClusterDeliveryService(
            recipients,
            split,
            directory,
            quotas,
            admission,
            domainSettings,
            deliveryLog,
            authentication.accounts(MailProtocol.SMTP),
            mailboxes,
            folders,
            spamFilter,
            new DmarcReportReceiver(
                reports,
                contents,
                domain ->
                    recipients
                        .resolve(new MailAddress("postmaster", domain))
                        .thenApply(found -> !(found instanceof AddressResolution.NoSuchDomain)),
                Materializer.matFromSystem(system),
                blocking),
            Materializer.matFromSystem(system),
            clock,
            new DeliveryFanOut(
                Materializer.matFromSystem(system),
                settings.delivery().parallel(),
                settings.delivery().finishing()),
            new SieveFilterRunner(
                filterSettings,
                operatorScripts,
                new DuplicateTracker(accountData),
                new SieveMailboxReader(folders, sharing, accountData),
                new VacationReplyComposer(directory::resolvesTo, this::mayShow),
                Materializer.matFromSystem(system),
                blocking,
                ZoneId.systemDefault()),
            sending ->
                AutomaticMessageSender.start(
                    accountData,
                    sending,
                    authentication.accounts(MailProtocol.SMTP),
                    signatures,
                    clock),
            new ListCopies(external.names(), signatures, Materializer.matFromSystem(system)),
            settings.delivery().forwardingKey(),
            new DeliveringDsnSender.Settings(
                settings.hostName(),
                postmaster(settings.delivery()),
                settings.delivery().maxReturnedBytes()),
            metering.registry());
    ClusterMembership.of(system)
        .runInEach(
            member ->
                member.systemActorOf(DeadLetterRejector.create(), "lost-letters", Props.empty()));
    new MailEntityStarter(
            settings,
            postmaster(settings.delivery()),
            shards,
            hosts,
            new ReplicaMailboxFinder(system, store),
            undelete)
        .start(mailboxes, this::purgeAccountData, clock);
    ShardedRelayQueues relay =
        ShardedRelayQueues.start(
            system,
            shards,
            store,
            contents,
            settings.relay(),
            new ShardedRelayQueues.ExternalServices(
                new DomainRelayRoutes(split, domainSettings),
                external.transport(),
                deliveries.reports()),
            external.clock(),
            hosts,
            metering);
    deliveries.relayThrough(relay);
    this.inboundChecker =
        StandardInboundChecker.of(
            system,
            settings.incoming(),
            settings.relay().dns(),
            settings.hostName(),
            external.names(),
            external.clock(),
            new KnownSenderLookup(
                address ->
                    recipients
                        .destinations(List.of(address))
                        .thenApply(found -> found.accounts().keySet()),
                spamFilter.contacts()::knows),
            spamFilter.contacts().greylist(),
            reports::count,
            metering.registry());
    this.changeFeed = new ShardedChangeFeed(shards);
    this.emailIndex =
        ShardedEmailIndex.start(
            system,
            new EntitySharding(system, new StorePartitionAccess(store), INDEX_TIMEOUTS),
            store,
            new AccountEmailIndex.IndexEnvironment(
                folders,
                mailboxes,
                this.contents,
                new EmailSearchTextCache(
                    contents,
                    Materializer.matFromSystem(system),
                    Runtime.getRuntime().maxMemory() / SEARCH_TEXT_MEMORY_DIVISOR),
                new IndexMemoryLimiter(
                    Runtime.getRuntime().maxMemory() / EMAIL_INDEX_MEMORY_DIVISOR),
                Materializer.matFromSystem(system),
                blocking),
            settings.mailboxes().idleTimeout(),
            clock,
            hosts);
    new DmarcReportSender(
            reports,
            settings.incoming().reports(),
            external.names(),
            deliveries,
            signatures,
            expiryClock)
        .start(system);
    this.reports = reports;
    this.spamReasons = new SpamVerdictExplainer(spamFilter, mailboxes, folders, contents);
    this.queues = relay.administration();
    this.relay = relay;
    this.nodes =
        ClusterNodeService.start(system, store, shards, spoolDirectory, settings.placement());
    this.certificateStore = CertificateStore.start(shards, hosts);
    this.hashUpgrader =
        WeakHashUpgrader.start(
            store,
            shards,
            authentication.passwords(),
            settings.accounts().passwords().wrapInterval(),
            metering.registry());
    undelete.start();
    new PendingMoves(accountData, mailboxes, clock).start();
    providers.start(system);
    new QuotaWarningSender(accountData, directory, mailboxes, spool).start();
    DkimKeyRotator rotator =
        new DkimKeyRotator(
            directory,
            domainSettings,
            external.names(),
            new RollingUpgradeGate(system),
            expiryClock,
            store.clock().latest(external.clock()));
    new RotationSchedule(store, rotator, expiryClock).start(system);
    this.dkimRotation = rotator;
  }

  private DirectoryListing listing() {
    return directory.listing();
  }

  /** For the components that undelete is built on, which are constructed before it. */
  private Undelete undelete() {
    return undelete;
  }

  private CompletionStage<Done> purgeAccountData(AccountId account) {
    return spamFilter.forget(account).thenCombine(accountData.purge(account), (done, too) -> done);
  }

  /** The address may be remote, so its local part keeps its case (RFC 5321 2.3.11). */
  private static Optional<MailAddress> postmaster(DeliverySettings settings) {
    String address = settings.postmaster();
    int at = address.lastIndexOf('@');
    return address.isEmpty()
        ? Optional.empty()
        : Optional.of(new MailAddress(address.substring(0, at), address.substring(at + 1)));
  }

  private CompletionStage<Boolean> mayShow(String name, AccountId account) {
    return new AuthorVerifier(directory, deliveries).isDisplayNameAllowed(name, account);
  }

  private CompletionStage<Void> addAccount(AccountId account, String password) {
    return directory.addAccount(account, password);
  }

  /** Stops what the actor system does not stop by itself. */
  @Override
  public void close() {
    deliveryLog.close();
    textIndex.close();
    hashUpgrader.close();
    authentication.close();
  }
}
