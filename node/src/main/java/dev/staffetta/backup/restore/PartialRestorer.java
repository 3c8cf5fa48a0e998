package dev.staffetta.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.staffetta.backup.Problems;
import dev.staffetta.backup.Progress;
import dev.staffetta.backup.format.BackupId;
import dev.staffetta.backup.format.MailboxTable;
import dev.staffetta.backup.format.PackReader;
import dev.staffetta.backup.format.RecordTable;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.proto.AccountStep;
import dev.staffetta.backup.proto.AliasStep;
import dev.staffetta.backup.proto.DomainSettingsStep;
import dev.staffetta.backup.proto.DomainStep;
import dev.staffetta.backup.proto.FolderStep;
import dev.staffetta.backup.proto.GrantStep;
import dev.staffetta.backup.proto.Manifest;
import dev.staffetta.backup.proto.RestoreReply;
import dev.staffetta.backup.proto.RestoreStep;
import dev.staffetta.backup.source.Blocking;
import dev.staffetta.backup.storage.BackupException;
import dev.staffetta.domain.SavedDomain;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.DomainSettings;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Aliases;
import dev.staffetta.rules.SavedFilterSettings;
import dev.staffetta.store.keys.StoreKeys;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Restores a domain, an account or a folder into a running cluster, beside what is there. What is
 * missing is created, and nothing is changed or deleted. Running it again adds nothing twice. For
 * one restore, on one thread.
 */
public final class PartialRestorer implements AutoCloseable {
  /** The notes that a recreated account gets back. */
  static final List<String> NOTES = List.of(SavedFilterSettings.NOTE, "identities");

  private static final DateTimeFormatter BESIDE =
      DateTimeFormatter.ofPattern("'Restored 'uuuu-MM-dd HH-mm-ss").withZone(ZoneOffset.UTC);

  private final Job job;
  private final BackupId backup;
  private final PackReader packs;
  private final SavedCluster saved;
  private final Map<AccountId, String> createdAccounts = new LinkedHashMap<>();
  private final Set<String> foldersBeside = new TreeSet<>();
  private int folders;
  private long messages;

  /** Where and how to restore. With {@code skipsDamaged}, a damaged message becomes a notice. */
  public record Job(
      RestoreTarget target,
      boolean skipsDamaged,
      Path scratchDirectory,
      Progress progress,
      Problems problems) {}

  /**
   * What was done, as {@code --json} prints it.
   *
   * @param messages added by this run
   * @param restoredBelow the parent of the folders whose own names were in use
   */
  public record Result(
      String backup,
      List<String> createdAccounts,
      int folders,
      long messages,
      Optional<String> restoredBelow,
      List<String> problems) {}

  public PartialRestorer(Repository repository, BackupId backup, Job job) {
    this.job = job;
    this.backup = backup;
    Manifest manifest = repository.manifest(backup);
    this.packs = new PackReader(repository);
    this.saved = new SavedCluster(manifest, packs);
  }

  public Result restoreDomain(String name) {
    SavedDomain domain = saved.domain(name);
    List<AccountId> accounts =
        domain.accounts().stream().filter(id -> saved.account(id).isPresent()).toList();
    job.progress()
        .begin("restoring", accounts.stream().mapToLong(id -> bytes(id, Optional.empty())).sum());
    boolean isNew = createDomain(domain);
    List<AliasStep> aliases = new ArrayList<>();
    for (AccountId account : accounts) {
      try {
        restore(domain, account, Optional.empty()).ifPresent(aliases::add);
      } catch (BackupException e) {
        reportIfRefused(account.address(), e);
      }
    }
    domain.aliases().forEach(alias -> aliases.add(aliasStep(alias)));
    addAliases(aliases);
    if (isNew) {
      addSettings(name, domain.settings().values());
    }
    addGrants();
    return result();
  }

  /** Restores an account, or only one of its folders with those below it. */
  public Result restoreAccount(AccountId address, Optional<String> folder) {
    SavedDomain domain = saved.domain(address.domain());
    AccountId account =
        domain
            .account(address.localPart())
            .filter(id -> saved.account(id).isPresent())
            .orElseThrow(() -> new BackupException("the backup has no account " + address));
    if (folder.isPresent() && folders(account, folder).isEmpty()) {
      throw new BackupException(
          "the backup has no folder '%s' of %s; it has %s"
              .formatted(
                  folder.get(),
                  address,
                  Ascii.truncate(
                      String.join(", ", folders(account, Optional.empty()).keySet()), 500, "…")));
    }
    job.progress().begin("restoring", bytes(account, folder));
    addAliases(restore(domain, account, folder).stream().toList());
    addGrants();
    return result();
  }

  @Override
  public void close() {
    packs.close();
  }

  /** False if it exists. Its limits come last, because they may be below what it has. */
  private boolean createDomain(SavedDomain domain) {
    DomainStep.Builder step =
        DomainStep.newBuilder().setName(domain.name()).addAllDkimKeys(domain.dkimKeys());
    boolean isNew = apply(RestoreStep.newBuilder().setDomain(step)).getIsCreated();
    if (isNew) {
      Map<String, String> settings = new HashMap<>(domain.settings().values());
      Stream.of(DomainSettings.MAX_ACCOUNTS, DomainSettings.MAX_ALIASES, DomainSettings.MAX_STORAGE)
          .forEach(limit -> settings.remove(limit.name()));
      addSettings(domain.name(), settings);
    }
    return isNew;
  }

  private void addSettings(String domain, Map<String, String> values) {
    apply(
        RestoreStep.newBuilder()
            .setSettings(DomainSettingsStep.newBuilder().setDomain(domain).putAllValues(values)));
  }

  /** Returns the forwarding of an account that was created, which must wait for its targets. */
  private Optional<AliasStep> restore(
      SavedDomain domain, AccountId account, Optional<String> folder) {
    MailboxTable.AccountRow row = saved.account(account).orElseThrow();
    RestoreReply current =
        apply(RestoreStep.newBuilder().setAccount(accountStep(domain, account, row)));
    folders(account, folder)
        .forEach(
            (name, mailbox) ->
                restoreFolder(current.getName(), mailbox, row.subscriptions().contains(name)));
    if (!current.getIsCreated()) {
      return Optional.empty();
    }
    createdAccounts.put(account, current.getName());
    return domain
        .forward(account)
        .map(
            to ->
                aliasStep(account.mailAddress(), to.targets())
                    .setIsForward(true)
                    .setKeepsCopy(to.keepsCopy())
                    .build());
  }

  private AccountStep.Builder accountStep(
      SavedDomain domain, AccountId account, MailboxTable.AccountRow row) {
    AccountStep.Builder step =
        AccountStep.newBuilder()
            .setKey(account.key())
            .setAddress(account.address())
            .setPasswordHash(row.passwordHash());
    RecordTable records = saved.of(account.key()).records();
    records
        .get(StoreKeys.quota(account.key()))
        .map(Longs::fromByteArray)
        .ifPresent(step::setQuotaBytes);
    NOTES.forEach(
        name ->
            records
                .get(StoreKeys.note(account.key(), name))
                .ifPresent(note -> step.putNotes(name, ByteString.copyFrom(note))));
    domain
        .suspension(account)
        .ifPresent(
            how ->
                step.setIsSuspended(true)
                    .setSuspensionDefersMail(how.defersMail())
                    .setIsSuspendedByOperator(how.isByOperator()));
    return step;
  }

  private void restoreFolder(String address, MailboxId mailbox, boolean isSubscribed) {
    Optional<MailboxTable.FolderRow> listed = saved.folder(mailbox);
    if (listed.isEmpty()) {
      job.problems()
          .add("a folder of " + address + " was already damaged when the backup was made");
      return;
    }
    MailboxTable.FolderRow folder = listed.get();
    String parent = BESIDE.format(backup.time());
    FolderSender sender = new FolderSender(job, packs, saved.of(mailbox.account().key()), mailbox);
    String name =
        sender.send(
            FolderStep.newBuilder()
                .setAddress(address)
                .setName(folder.name())
                .setBeside(parent + FolderTree.DELIMITER + folder.name())
                .setMark(Hashing.sha256().hashString(backup + " " + mailbox, UTF_8).asLong())
                .setIsSubscribed(isSubscribed)
                .setIsEmpty(folder.messages() == 0)
                .setUse(folder.use())
                .build());
    if (!name.equals(folder.name())) {
      foldersBeside.add(parent);
    }
    folders++;
    messages += sender.sent();
  }

  /** An alias may lead to one that comes later, so those that are refused are tried again. */
  private void addAliases(List<AliasStep> aliases) {
    Map<AliasStep, BackupException> refused = new LinkedHashMap<>();
    for (AliasStep alias : aliases) {
      try {
        apply(RestoreStep.newBuilder().setAlias(alias));
      } catch (BackupException e) {
        refused.put(alias, requireRefusal(e));
      }
    }
    if (refused.size() < aliases.size()) {
      addAliases(List.copyOf(refused.keySet()));
    } else {
      refused.forEach((alias, why) -> reportIfRefused(alias.getAddress(), why));
    }
  }

  private void addGrants() {
    SavedGrants grants = new SavedGrants(saved, createdAccounts);
    createdAccounts.forEach(
        (account, address) -> {
          for (GrantStep grant : grants.of(account)) {
            try {
              apply(RestoreStep.newBuilder().setGrant(grant));
            } catch (BackupException e) {
              reportIfRefused(address, e);
            }
          }
        });
  }

  private void reportIfRefused(String address, BackupException failure) {
    job.problems()
        .add(address + " was not restored in full: " + requireRefusal(failure).getMessage());
  }

  /** What the cluster refuses for one address does not end the restore; anything else does. */
  private static BackupException requireRefusal(BackupException failure) {
    if (failure.getCause() instanceof Refusal refusal
        && refusal.code() != Refusal.Code.UNAVAILABLE) {
      return failure;
    }
    throw failure;
  }

  private Map<String, MailboxId> folders(AccountId account, Optional<String> only) {
    Map<String, Long> all = saved.account(account).orElseThrow().folders();
    Optional<String> top = only.map(name -> FolderTree.nameAmong(all.keySet(), name));
    Map<String, MailboxId> chosen = new TreeMap<>();
    all.forEach(
        (name, number) -> {
          if (top.map(
                  wanted -> name.equals(wanted) || name.startsWith(wanted + FolderTree.DELIMITER))
              .orElse(true)) {
            chosen.put(name, new MailboxId(account, number));
          }
        });
    return chosen;
  }

  private long bytes(AccountId account, Optional<String> folder) {
    return folders(account, folder).values().stream()
        .flatMap(id -> saved.folder(id).stream())
        .mapToLong(MailboxTable.FolderRow::bytes)
        .sum();
  }

  private static AliasStep aliasStep(Aliases.Alias alias) {
    AliasStep.Builder step = aliasStep(alias.address(), alias.targets());
    alias
        .list()
        .ifPresent(
            policy ->
                step.getListBuilder()
                    .setPosting(policy.posting().word())
                    .addAllSenders(
                        policy.senders().stream()
                            .map(sender -> sender.localPart() + "@" + sender.domain())
                            .toList())
                    .setAddsListId(policy.addsListId())
                    .setName(policy.name())
                    .setRewritesFrom(policy.rewritesFrom()));
    return step.build();
  }

  private static AliasStep.Builder aliasStep(MailAddress address, List<MailAddress> targets) {
    Function<MailAddress, String> unquoted = one -> one.localPart() + "@" + one.domain();
    return AliasStep.newBuilder()
        .setAddress(unquoted.apply(address))
        .addAllTargets(targets.stream().map(unquoted).toList());
  }

  private RestoreReply apply(RestoreStep.Builder step) {
    return Blocking.retry(() -> job.target().apply(step.build()));
  }

  private Result result() {
    return new Result(
        backup.text(),
        List.copyOf(createdAccounts.values()),
        folders,
        messages,
        foldersBeside.stream().findAny(),
        job.problems().descriptions());
  }
}
