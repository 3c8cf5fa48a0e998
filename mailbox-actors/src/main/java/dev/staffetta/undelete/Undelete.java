package dev.staffetta.undelete;

import dev.staffetta.account.AccountRetention;
import dev.staffetta.async.Stages;
import dev.staffetta.config.UndeleteSettings;
import dev.staffetta.domain.ShardedDirectory;
import dev.staffetta.journal.StoreExtension;
import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.DomainSettingsStore;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.sievefilter.FilterSettingsStore;
import dev.staffetta.store.Store;
import dev.staffetta.store.clock.ClockGuard;
import dev.staffetta.store.deleted.DueTask;
import dev.staffetta.store.deleted.Retention;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/** The parts of undelete on one node, and the calls that deletions make into them. Thread-safe. */
public final class Undelete {
  private final RetentionPolicy policy;
  private final DeletedFolders folders;
  private final MessageRestorer restorer;
  private final MessageEraser eraser;
  private final FolderExpiry expiry;
  private final DeletedMail mail;
  private final RemovedAccounts accounts;
  private final AliasRestorer aliases;
  private final DueTaskRunner runner;

  /** What undelete is built on. */
  public record Dependencies(
      Store store,
      ShardedDirectory directory,
      DomainSettingsStore domains,
      Folders folders,
      ShardedMailboxes mailboxes,
      ContentStore contents,
      FilterSettingsStore filters,
      AccountDataStore accountData,
      AccountRetention entities) {}

  /**
   * @param isUpgraded whether all nodes run this release; until then nothing is retained
   */
  public Undelete(
      ActorSystem<?> system,
      UndeleteSettings settings,
      Dependencies with,
      BooleanSupplier isUpgraded) {
    ClockGuard clock = with.store().clock();
    RecordStore records = new RecordStore(with.store());
    ShardedDirectory directory = with.directory();
    this.policy = new RetentionPolicy(settings, directory, with.domains(), isUpgraded, clock);
    this.folders =
        new DeletedFolders(records, policy, with.folders(), with.mailboxes(), with.accountData());
    this.restorer = new MessageRestorer(records, with.mailboxes(), clock.earliest());
    DeletedMailReader reader = new DeletedMailReader(records, policy, with.folders());
    Duration grace = StoreExtension.of(system).settings().contents().grace();
    this.eraser = new MessageEraser(records, policy, reader, restorer, grace);
    this.expiry =
        new FolderExpiry(records, policy, with.folders(), with.mailboxes(), directory.listing());
    this.mail =
        new DeletedMail(policy, reader, folders, restorer, eraser, with.contents(), directory);
    this.aliases = new AliasRestorer(records, directory);
    this.accounts =
        new RemovedAccounts(
            new RemovalRecords(records, with.folders()),
            policy,
            new DomainListings(directory, with.filters(), new RemovedRouting(directory, aliases)),
            with.entities(),
            mail,
            expiry);
    this.runner =
        new DueTaskRunner(system, with.store(), policy, this::run, settings.sweepInterval());
  }

  /** Starts to erase what expires, until the system ends. */
  public void start() {
    runner.start();
  }

  /** Deleted messages and folders. */
  public DeletedMail mail() {
    return mail;
  }

  /** Puts restored accounts back into their aliases. */
  public AliasRestorer aliases() {
    return aliases;
  }

  /** Removed accounts. */
  public RemovedAccounts accounts() {
    return accounts;
  }

  /** The retention of messages that are expunged now; empty: they are not kept. */
  public CompletionStage<Optional<Retention>> retention(AccountId account) {
    return policy.retention(account);
  }

  /** To be completed before a folder is deleted, so that it can be restored. */
  public CompletionStage<Void> beforeFolderDeletion(
      AccountId account, Function<FolderTree, Optional<MailboxId>> which) {
    return folders.beforeDeletion(account, which);
  }

  /** The retention of the messages of a deleted mailbox; empty: they are not kept. */
  public CompletionStage<Optional<Retention>> retentionOfDeleted(MailboxId mailbox) {
    return folders.retentionOf(mailbox);
  }

  /** To be completed before an account is removed; says whether its entity is to retain it. */
  public CompletionStage<Boolean> beforeAccountRemoval(AccountId account) {
    return accounts.beforeRemoval(account);
  }

  /** Has a change to a domain's expiry settings apply to what is in Trash and Junk already. */
  public CompletionStage<Void> afterSettingsChange(String domain, Set<String> names) {
    return expiry.onSettingsChanged(domain, names);
  }

  private CompletionStage<?> run(List<DueTask> tasks) {
    DueTask first = tasks.get(0);
    return switch (first.kind()) {
      case ERASE_MESSAGES ->
          Stages.each(tasks, task -> eraser.eraseDeletion(task.account(), task.argument()));
      case ERASE_FOLDER ->
          Stages.each(
              tasks,
              task -> folders.eraseIfExpired(task.account(), Long.parseLong(task.argument())));
      case ERASE_ACCOUNT -> accounts.eraseIfExpired(first.account());
      case CHECK_ACCOUNT ->
          restorer
              .completePending(first.account())
              .thenCompose(done -> eraser.enforceLimit(first.account()));
      case EXPIRE_FOLDER -> expiry.expire(first.account(), tasks);
      case SCAN_DOMAIN ->
          Stages.each(tasks, task -> expiry.scanDomain(task.name(), task.argument()));
    };
  }
}
