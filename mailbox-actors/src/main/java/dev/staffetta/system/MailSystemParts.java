package dev.staffetta.system;

import dev.staffetta.account.NewAccounts;
import dev.staffetta.account.ShardedFolders;
import dev.staffetta.account.StoredQuotas;
import dev.staffetta.account.StrongerPasswords;
import dev.staffetta.certificate.CommonPapers;
import dev.staffetta.config.DeliverySettings;
import dev.staffetta.delivery.DeliveryReports;
import dev.staffetta.delivery.Distribution;
import dev.staffetta.delivery.MailDeliveries;
import dev.staffetta.delivery.NodeSpool;
import dev.staffetta.domain.DomainSignatures;
import dev.staffetta.domain.Recipients;
import dev.staffetta.domain.Resolution;
import dev.staffetta.domain.RuledAccounts;
import dev.staffetta.domain.ShardedDirectory;
import dev.staffetta.incoming.Acquaintances;
import dev.staffetta.incoming.IncomingChecks;
import dev.staffetta.incoming.learning.JunkReasons;
import dev.staffetta.incoming.learning.Readers;
import dev.staffetta.incoming.reports.ReportIntake;
import dev.staffetta.incoming.reports.ReportSender;
import dev.staffetta.incoming.reports.Reports;
import dev.staffetta.jmap.mail.index.IndexMemory;
import dev.staffetta.jmap.mail.index.MailIndex;
import dev.staffetta.jmap.mail.index.MailTexts;
import dev.staffetta.mailbox.MailboxCommand;
import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.mails.ShardedMails;
import dev.staffetta.mails.ToldNotes;
import dev.staffetta.mails.search.IndexedContents;
import dev.staffetta.mails.search.ReplicaTexts;
import dev.staffetta.placement.Nodes;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Directory;
import dev.staffetta.ports.Examiner;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.MailAddress;
import dev.staffetta.ports.MailProtocol;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Mails;
import dev.staffetta.ports.Notes;
import dev.staffetta.ports.Queues;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.Signatures;
import dev.staffetta.ports.Spool;
import dev.staffetta.relay.ShardedRelayQueues;
import dev.staffetta.rules.AnswerDesk;
import dev.staffetta.rules.AnswerWriter;
import dev.staffetta.rules.KeptRules;
import dev.staffetta.rules.MailRules;
import dev.staffetta.sharding.LeaderBoard;
import dev.staffetta.sharding.LostLetters;
import dev.staffetta.sharding.Places;
import dev.staffetta.sharding.Shards;
import dev.staffetta.smtp.message.AuthorRights;
import dev.staffetta.store.DiskState;
import dev.staffetta.store.Store;
import dev.staffetta.store.content.StoredContents;
import dev.staffetta.store.notes.StoredNotes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.stream.Materializer;

/** The components of a {@link MailSystem}, constructed in dependency order. */
final class MailSystemParts implements AutoCloseable {
  /** An account with many mails that was never indexed takes some seconds. */
  private static final Shards.Patience INDEXING =
      new Shards.Patience(Duration.ofSeconds(30), Duration.ofSeconds(60), Duration.ofMillis(100));

  /** This part of the memory is for texts by which mails are found. */
  private static final int TEXTS_OF_MEMORY = 16;

  /** And this one for the indexes that JMAP needs, of all accounts in use. */
  private static final int INDEXES_OF_MEMORY = 8;

  final WaysIn logins;
  final Folders folders;
  final Mailboxes mailboxes;
  final Mails mails;
  final Contents contents;
  final Notes notes;
  final KeptRules rules;
  final ReplicaTexts texts;
  final MailDeliveries deliveries;
  final Directory directory;
  final Spool spool;
  final Signatures signatures;
  final Queues queues;
  final Optional<Examiner> examiner;
  final Readers readers;
  final Reports reports;
  final JunkReasons junkReasons;
  final ShardedRelayQueues relay;
  final Nodes nodes;
  final CommonPapers papers;
  final StrongerPasswords strongerPasswords;

  MailSystemParts(
      ActorSystem<?> system,
      MailSystem.Settings settings,
      Store store,
      StoredContents contents,
      Path spoolDirectory,
      MailSystem.Outside outside,
      ShardedRelayQueues.Metering metering)
      throws IOException {
    Clock clock = Clock.systemUTC();
    Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    Shards.Patience patience =
        new Shards.Patience(
            settings.delivery().attempt(),
            settings.delivery().deadline(),
            settings.delivery().pause());
    Shards shards = new Shards(system, new StorePartitions(store), patience);
    LeaderBoard.of(system).start(system, store);
    Places places = new StorePlaces(store);
    this.spool =
        new NodeSpool(
            spoolDirectory,
            settings.delivery().spool(),
            blocking,
            () -> store.diskState() == DiskState.ROOMY);
    this.texts = ReplicaTexts.start(store, contents, spoolDirectory.resolveSibling("search"));
    this.contents = new IndexedContents(contents, texts);
    this.mailboxes =
        new ShardedMailboxes(system, shards, patience, contents, settings.mailboxes().renewAfter());
    this.folders =
        new ShardedFolders(
            shards,
            mailbox ->
                shards.ask(
                    shards.entity(ShardedMailboxes.TYPE, mailbox.toString()),
                    MailboxCommand.DeleteEmpty::new));
    this.logins =
        new WaysIn(
            system,
            shards,
            patience,
            settings.accounts(),
            this::addAccount,
            clock,
            metering.registry());
    Recipients recipients = new Recipients(shards);
    Quotas quotas = new StoredQuotas(store, shards, settings.accounts().quota());
    this.readers =
        Readers.start(
            shards,
            settings.incoming().learning(),
            contents,
            IncomingChecks.tutor(system, settings.incoming(), outside.names()),
            Materializer.matFromSystem(system),
            clock,
            places);
    Reports reports = Reports.start(shards, outside.clock(), places);
    Consumer<AccountId> told = ToldNotes.teller(system);
    this.directory =
        new ShardedDirectory(
            system,
            store,
            shards,
            logins.passwords(),
            logins.revocations(),
            new NewAccounts(system, shards, settings.accounts(), clock),
            recipients,
            quotas,
            new ShardedDirectory.Memories() {
              @Override
              public CompletionStage<Done> forgetDomain(String domain) {
                return readers.forgetDomain(domain);
              }

              @Override
              public void changed(AccountId account) {
                told.accept(account);
              }
            });
    this.signatures = new DomainSignatures(shards, clock, Materializer.matFromSystem(system));
    this.notes = new ToldNotes(system, StoredNotes.start(system, store, clock));
    this.rules = new KeptRules(notes, new RuledAccounts(shards));
    this.deliveries =
        new MailDeliveries(
            recipients,
            quotas,
            logins.accounts(MailProtocol.SMTP),
            mailboxes,
            folders,
            readers,
            new ReportIntake(
                reports,
                contents,
                domain ->
                    recipients
                        .resolve(new MailAddress("postmaster", domain))
                        .thenApply(found -> !(found instanceof Resolution.NoSuchDomain)),
                Materializer.matFromSystem(system),
                blocking),
            Materializer.matFromSystem(system),
            clock,
            new Distribution(
                Materializer.matFromSystem(system),
                settings.delivery().parallel(),
                settings.delivery().finishing()),
            new MailRules(
                rules,
                folders,
                new AnswerWriter(directory::leadsTo, this::mayShow),
                Materializer.matFromSystem(system),
                ZoneId.systemDefault()),
            sending ->
                AnswerDesk.start(
                    notes, sending, logins.accounts(MailProtocol.SMTP), signatures, clock),
            settings.delivery().forwardingKey(),
            new DeliveryReports.Settings(
                settings.hostName(),
                postmaster(settings.delivery()),
                settings.delivery().maxReturnedBytes()),
            metering.registry());
    system.systemActorOf(LostLetters.create(), "lost-letters", Props.empty());
    new Entities(settings, postmaster(settings.delivery()), shards, places)
        .start(mailboxes, account -> forget(store, account), clock);
    ShardedRelayQueues relay =
        ShardedRelayQueues.start(
            system,
            shards,
            store,
            contents,
            settings.relay(),
            new ShardedRelayQueues.Outside(
                outside.routes(), outside.transport(), deliveries.reports()),
            outside.clock(),
            places,
            metering);
    deliveries.relayThrough(relay);
    this.examiner =
        IncomingChecks.of(
            system,
            settings.incoming(),
            settings.relay().dns(),
            settings.hostName(),
            outside.names(),
            outside.clock(),
            new Acquaintances(
                address ->
                    recipients
                        .destinations(List.of(address))
                        .thenApply(found -> found.accounts().keySet()),
                readers.contacts()::knows),
            readers.contacts().comebacks(),
            reports::count,
            metering.registry());
    this.mails =
        ShardedMails.start(
            system,
            new Shards(system, new StorePartitions(store), INDEXING),
            store,
            new MailIndex.Surroundings(
                folders,
                mailboxes,
                this.contents,
                new MailTexts(
                    contents,
                    Materializer.matFromSystem(system),
                    Runtime.getRuntime().maxMemory() / TEXTS_OF_MEMORY),
                new IndexMemory(Runtime.getRuntime().maxMemory() / INDEXES_OF_MEMORY),
                Materializer.matFromSystem(system),
                blocking),
            settings.mailboxes().idleTimeout(),
            clock,
            places);
    new ReportSender(
            reports,
            settings.incoming().reports(),
            outside.names(),
            deliveries,
            signatures,
            outside.clock())
        .start(system);
    this.reports = reports;
    this.junkReasons = new JunkReasons(readers, mailboxes, folders, contents);
    this.queues = relay.administration();
    this.relay = relay;
    this.nodes = Nodes.start(system, store, shards, spoolDirectory);
    this.papers = CommonPapers.start(shards, places);
    this.strongerPasswords =
        StrongerPasswords.start(
            store,
            shards,
            logins.passwords(),
            settings.accounts().passwords().wrapInterval(),
            metering.registry());
  }

  /** What is known of an account's owner beside his mail. */
  private CompletionStage<Done> forget(Store store, AccountId account) {
    return readers
        .forget(account)
        .thenCombine(StoredNotes.forget(store, account), (done, too) -> done);
  }

  /** May be an address elsewhere: its local part stays as it is written (RFC 5321 2.3.11). */
  private static Optional<MailAddress> postmaster(DeliverySettings settings) {
    String address = settings.postmaster();
    int at = address.lastIndexOf('@');
    return address.isEmpty()
        ? Optional.empty()
        : Optional.of(new MailAddress(address.substring(0, at), address.substring(at + 1)));
  }

  private CompletionStage<Boolean> mayShow(String name, AccountId account) {
    return new AuthorRights(directory, deliveries).mayShow(name, account);
  }

  /** For somebody whom a directory elsewhere knows. */
  private CompletionStage<Void> addAccount(AccountId account, String password) {
    return directory.addAccount(account, password);
  }

  /** Stops what the actor system does not stop by itself. */
  @Override
  public void close() {
    texts.close();
    strongerPasswords.close();
    logins.close();
  }
}
