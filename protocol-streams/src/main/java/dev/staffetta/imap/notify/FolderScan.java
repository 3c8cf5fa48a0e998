package dev.staffetta.imap.notify;

import dev.staffetta.imap.ImapPorts;
import dev.staffetta.imap.acl.VisibleFoldersReader;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxStatus;
import dev.staffetta.model.Refusal;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One look at the watched folders. It reads the versions of the accounts that have changed, and
 * then only the trees and mailboxes whose versions differ. Versions are read before what they stand
 * for, so a concurrent change is seen by this scan or the next. Its stages run one after another.
 */
final class FolderScan {
  /** The most mailboxes whose messages one connection watches. */
  static final int MAX_MAILBOXES = 10_000;

  /**
   * Without the STATUS option the first scan loads only so many mailboxes. The first change to any
   * other is reported even if it is of a kind that the client has not asked for.
   */
  private static final int MAX_PRELOADED = 50;

  private static final int MAX_CONCURRENT_READS = 16;

  /** What all scans of a watcher have in common. */
  record Target(ImapPorts ports, AccountId user, MailboxFilter filter, boolean needsAllStatuses) {}

  /** What a scan has found, and the next one starts from. */
  record Result(
      FolderSnapshot snapshot,
      List<Access> grants,
      Map<AccountId, Long> treeVersions,
      Map<MailboxId, Long> versions) {
    static final Result NONE = new Result(FolderSnapshot.NONE, List.of(), Map.of(), Map.of());
  }

  private final Target target;
  private final ImapPorts ports;
  private final Result before;
  private final Map<AccountId, Long> treeVersions;
  private final Map<MailboxId, Long> versions;
  private final Map<MailboxId, MailboxStatus> statuses;
  private List<Access> grants = List.of();
  private WatchedFolders folders;

  FolderScan(Target target, Result before) {
    this.target = target;
    this.ports = target.ports();
    this.before = before;
    this.treeVersions = new ConcurrentHashMap<>(before.treeVersions());
    this.versions = new ConcurrentHashMap<>(before.versions());
    this.statuses = new ConcurrentHashMap<>(before.snapshot().statuses);
    this.folders = before.snapshot().folders;
  }

  /**
   * Runs the scan, once. Refused with LIMIT if too many mailboxes are watched.
   *
   * @param hasChanged whether an account's feed has called since the last scan began
   * @param haveNotesChanged the same for any account's notes
   */
  CompletionStage<Result> run(Predicate<AccountId> hasChanged, boolean haveNotesChanged) {
    return readGrants()
        .thenCompose(done -> readVersions(hasChanged))
        .thenCompose(done -> readFolders(haveNotesChanged))
        .thenCompose(done -> readMissingVersions())
        .thenCompose(done -> inBatches(staleMailboxes(), this::readStatus))
        .thenCompose(
            done ->
                haveNotesChanged || !folders.equals(before.snapshot().folders)
                    ? new AnnotationReader(target, folders).read()
                    : CompletableFuture.completedStage(before.snapshot().annotations))
        .thenApply(
            annotations ->
                new Result(
                    before.snapshot().next(folders, statuses, annotations),
                    grants,
                    treeVersions,
                    versions));
  }

  /** Asked for each scan, so that nothing is read under a revoked grant. */
  private CompletionStage<Void> readGrants() {
    return target.filter().mayMatchShared()
        ? ports.sharing().sharedWith(target.user()).thenAccept(found -> grants = found)
        : CompletableFuture.completedStage(null);
  }

  private CompletionStage<Void> readVersions(Predicate<AccountId> hasChanged) {
    Set<AccountId> accounts = new HashSet<>(Set.of(target.user()));
    grants.forEach(access -> accounts.add(access.owner()));
    treeVersions.keySet().retainAll(accounts);
    accounts.removeIf(account -> treeVersions.containsKey(account) && !hasChanged.test(account));
    Map<AccountId, List<MailboxId>> known = byAccount(versions.keySet().stream());
    return inBatches(
        List.copyOf(accounts),
        account ->
            readVersions(account, known.getOrDefault(account, List.of()))
                .thenAccept(tree -> treeVersions.put(account, tree)));
  }

  /** Returns the version of the account's tree. */
  private CompletionStage<Long> readVersions(AccountId account, List<MailboxId> mailboxes) {
    return ports
        .changeFeed()
        .versions(account, mailboxes.stream().map(MailboxId::number).toList())
        .thenApply(
            found -> {
              for (int i = 0; i < mailboxes.size(); i++) {
                versions.put(mailboxes.get(i), found.mailboxes().get(i));
              }
              return found.tree();
            });
  }

  /** Subscriptions to shared folders are in a note. */
  private CompletionStage<Void> readFolders(boolean haveNotesChanged) {
    if (treeVersions.equals(before.treeVersions())
        && grants.equals(before.grants())
        && (grants.isEmpty() || !haveNotesChanged)) {
      return CompletableFuture.completedStage(null);
    }
    VisibleFoldersReader reader =
        new VisibleFoldersReader(ports.folders(), ports.sharing(), ports.accountData());
    return (grants.isEmpty()
            ? reader.forNames(target.user(), List.of())
            : reader.all(target.user()))
        .thenAccept(visible -> folders = WatchedFolders.of(visible, target.filter()));
  }

  private CompletionStage<Void> readMissingVersions() {
    Set<MailboxId> watched = new HashSet<>(folders.withEvent(NotifyEvent.MESSAGE_NEW));
    if (watched.size() > MAX_MAILBOXES) {
      throw new Refusal(
          Refusal.Code.LIMIT, "NOTIFY can watch at most " + MAX_MAILBOXES + " mailboxes");
    }
    versions.keySet().retainAll(watched);
    statuses.keySet().retainAll(watched);
    Map<AccountId, List<MailboxId>> missing =
        byAccount(watched.stream().filter(id -> !versions.containsKey(id)));
    return inBatches(
        List.copyOf(missing.keySet()), account -> readVersions(account, missing.get(account)));
  }

  private List<MailboxId> staleMailboxes() {
    boolean isFirst = before.treeVersions().isEmpty();
    if (isFirst && target.needsAllStatuses()) {
      return List.copyOf(versions.keySet());
    }
    return versions.keySet().stream()
        .filter(
            id ->
                !versions.get(id).equals(before.versions().getOrDefault(id, 0L))
                    || (!isFirst && mayHaveNewUidValidity(id)))
        .sorted(Comparator.comparingLong(MailboxId::number))
        .limit(isFirst ? MAX_PRELOADED : MAX_MAILBOXES)
        .toList();
  }

  /** FlagChange includes the UIDVALIDITY of a mailbox that replaces another (RFC 5465 5.1). */
  private boolean mayHaveNewUidValidity(MailboxId mailbox) {
    return !before.versions().containsKey(mailbox)
        && folders.isWatched(mailbox, NotifyEvent.FLAG_CHANGE);
  }

  /** A mailbox that was just deleted is left out; the next scan finds its name gone. */
  private CompletionStage<Void> readStatus(MailboxId mailbox) {
    return ports
        .mailboxes()
        .status(mailbox)
        .thenAccept(status -> statuses.put(mailbox, status))
        .exceptionallyCompose(
            failure ->
                Refusal.of(failure).code() == Refusal.Code.NONEXISTENT
                    ? CompletableFuture.completedStage(null)
                    : CompletableFuture.failedStage(failure));
  }

  private static Map<AccountId, List<MailboxId>> byAccount(Stream<MailboxId> mailboxes) {
    return mailboxes.collect(Collectors.groupingBy(MailboxId::account));
  }

  private static <T> CompletionStage<Void> inBatches(
      List<T> items, Function<T, CompletionStage<?>> read) {
    CompletionStage<Void> all = CompletableFuture.completedStage(null);
    for (int from = 0; from < items.size(); from += MAX_CONCURRENT_READS) {
      List<T> batch = items.subList(from, Math.min(items.size(), from + MAX_CONCURRENT_READS));
      all =
          all.thenCompose(
              done ->
                  CompletableFuture.allOf(
                      batch.stream()
                          .map(item -> read.apply(item).toCompletableFuture())
                          .toArray(CompletableFuture<?>[]::new)));
    }
    return all;
  }
}
