package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.AccountEmailSnapshot.MailboxEntry;
import dev.staffetta.jmap.mail.index.EmailLocationDiff.LocatedEmail;
import dev.staffetta.jmap.mail.index.EmailMetadataStore.Versions;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Scans an account's mailboxes: queries those that changed since the last scan and combines the
 * results.
 *
 * <p>Mailboxes are queried one after another, so an email that is moving from one queried late to
 * one queried early could appear to be gone. Therefore, when any email has no location left, the
 * scan is repeated until nothing has changed in between.
 */
final class MailboxScanner {
  /** The number of mailboxes queried concurrently. */
  private static final int MAX_CONCURRENT_MAILBOXES = 16;

  /**
   * In an account that changes constantly, an email still missing after this many passes is
   * considered gone.
   */
  private static final int MAX_PASSES = 8;

  private final AccountId account;
  private final Folders folders;
  private final Mailboxes mailboxes;
  private final EmailMetadataStore metadataStore;
  private final ThreadAssigner threadAssigner;
  private final Materializer materializer;
  private final Executor executor;

  MailboxScanner(
      AccountId account,
      Folders folders,
      Mailboxes mailboxes,
      EmailMetadataStore metadataStore,
      ThreadAssigner threadAssigner,
      Materializer materializer,
      Executor executor) {
    this.account = account;
    this.folders = folders;
    this.mailboxes = mailboxes;
    this.metadataStore = metadataStore;
    this.threadAssigner = threadAssigner;
    this.materializer = materializer;
    this.executor = executor;
  }

  /** Scans for changes since the snapshot {@code before} and returns the new snapshot. */
  CompletionStage<AccountEmailSnapshot> scan(AccountEmailSnapshot before) {
    return pass(before, before, Set.of(), 1);
  }

  ThreadAssigner threadAssigner() {
    return threadAssigner;
  }

  /**
   * Runs one pass.
   *
   * @param last the snapshot from the previous pass
   * @param orphaned the emails that had lost their last location by the previous pass
   */
  private CompletionStage<AccountEmailSnapshot> pass(
      AccountEmailSnapshot before, AccountEmailSnapshot last, Set<ContentId> orphaned, int number) {
    return metadataStore
        .versions(last.mailboxes().keySet())
        .thenCompose(
            versions ->
                versions.equals(last.versions())
                    ? CompletableFuture.completedStage(last)
                    : tree(last, versions)
                        .thenCompose(
                            tree ->
                                loadEntries(tree, last, versions)
                                    .thenCompose(
                                        known -> applyChanges(before, last, tree, known, versions)))
                        .thenCompose(after -> confirm(before, after, orphaned, number)));
  }

  private CompletionStage<AccountEmailSnapshot> confirm(
      AccountEmailSnapshot before, PassResult after, Set<ContentId> orphaned, int number) {
    Set<ContentId> missing = new HashSet<>(orphaned);
    missing.addAll(after.orphaned());
    missing.removeIf(mail -> after.snapshot().rows().find(mail).isPresent());
    boolean isFirst = before == AccountEmailSnapshot.EMPTY && number == 1;
    return number < MAX_PASSES && (isFirst || !missing.isEmpty())
        ? pass(before, after.snapshot(), missing, number + 1)
        : CompletableFuture.completedStage(after.snapshot());
  }

  private CompletionStage<FolderTree> tree(
      AccountEmailSnapshot last, EmailMetadataStore.Versions versions) {
    return versions.account() == last.versions().account()
        ? CompletableFuture.completedStage(last.tree())
        : folders.tree(account);
  }

  /** The entries of all mailboxes in the tree, omitting any that were deleted in the meantime. */
  private CompletionStage<SortedMap<Long, MailboxEntry>> loadEntries(
      FolderTree tree, AccountEmailSnapshot last, Versions versions) {
    SortedMap<Long, MailboxEntry> entries = new TreeMap<>();
    List<MailboxId> changed = new ArrayList<>();
    tree.folders().values().stream()
        .flatMap(folder -> folder.mailbox().stream())
        .forEach(
            id -> {
              MailboxEntry known = last.mailboxes().get(id.number());
              Long version = versions.mailboxes().get(id.number());
              if (known != null
                  && version != null
                  && version.equals(last.versions().mailboxes().get(id.number()))) {
                entries.put(id.number(), known);
              } else {
                changed.add(id);
              }
            });
    return Source.from(changed)
        .mapAsync(MAX_CONCURRENT_MAILBOXES, this::view)
        .mapConcat(view -> view.stream().toList())
        .map(MailboxEntry::of)
        .runWith(Sink.seq(), materializer)
        .thenApply(
            all -> {
              all.forEach(known -> entries.put(known.view().id().number(), known));
              return entries;
            });
  }

  private CompletionStage<Optional<MailboxView>> view(MailboxId id) {
    return mailboxes
        .view(id)
        .thenApply(Optional::of)
        .exceptionally(
            failure -> {
              if (Refusal.of(failure).code() == Refusal.Code.NONEXISTENT) {
                return Optional.empty();
              }
              throw new CompletionException(failure);
            });
  }

  /**
   * The result of a pass.
   *
   * @param orphaned the emails that no longer have a location
   */
  private record PassResult(AccountEmailSnapshot snapshot, Set<ContentId> orphaned) {}

  private CompletionStage<PassResult> applyChanges(
      AccountEmailSnapshot before,
      AccountEmailSnapshot last,
      FolderTree tree,
      SortedMap<Long, MailboxEntry> entries,
      Versions versions) {
    if (hasRecreatedMailbox(last, entries)) {
      return applyChanges(before, AccountEmailSnapshot.EMPTY, tree, entries, versions);
    }
    EmailLocationDiff changes = new EmailLocationDiff(last.mailboxes(), entries);
    CompletionStage<EmailRowTable> withAdded =
        last == AccountEmailSnapshot.EMPTY
            ? loadRows(entries)
            : addRows(last.rows(), before.rows(), changes.added());
    return withAdded.thenApplyAsync(
        rows -> {
          Set<ContentId> orphaned = new HashSet<>();
          EmailRowTable remaining =
              EmailLocationDiff.without(rows, changes.removed().toList(), orphaned);
          return new PassResult(
              new AccountEmailSnapshot(versions, tree, entries, remaining), orphaned);
        },
        executor);
  }

  /** A new account can have the key of a removed one. The same UIDs then name other messages. */
  private static boolean hasRecreatedMailbox(
      AccountEmailSnapshot last, SortedMap<Long, MailboxEntry> entries) {
    return entries.entrySet().stream()
        .anyMatch(
            now -> {
              MailboxEntry known = last.mailboxes().get(now.getKey());
              return known != null
                  && known.view().incarnation() != now.getValue().view().incarnation();
            });
  }

  private CompletionStage<EmailRowTable> loadRows(SortedMap<Long, MailboxEntry> entries) {
    return CompletableFuture.supplyAsync(() -> new EmailRowLoader(entries), executor)
        .thenCompose(
            loader ->
                threadAssigner
                    .load(loader::join)
                    .thenComposeAsync(
                        done ->
                            addRows(
                                loader.assigned(),
                                EmailRowTable.NONE,
                                loader.unassigned().stream()),
                        executor));
  }

  private CompletionStage<EmailRowTable> addRows(
      EmailRowTable known, EmailRowTable earlier, Stream<LocatedEmail> added) {
    return Source.fromIterator(added::iterator)
        .grouped(EmailLocationDiff.BATCH_SIZE)
        .runWith(
            Sink.foldAsync(known, (rows, batch) -> threadAssigner.add(rows, earlier, batch)),
            materializer);
  }
}
