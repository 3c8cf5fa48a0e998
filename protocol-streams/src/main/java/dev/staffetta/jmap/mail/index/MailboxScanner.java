package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.AccountEmailSnapshot.MailboxEntry;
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
  /** Mailboxes that are asked at the same time. */
  private static final int MAX_CONCURRENT_MAILBOXES = 16;

  /** In an account that never rests what is missing so often is gone. */
  private static final int MAX_PASSES = 8;

  private final AccountId account;
  private final Folders folders;
  private final Mailboxes mailboxes;
  private final EmailMetadataStore memory;
  private final ThreadAssigner threading;
  private final Materializer materializer;

  MailboxScanner(
      AccountId account,
      Folders folders,
      Mailboxes mailboxes,
      EmailMetadataStore memory,
      ThreadAssigner threading,
      Materializer materializer) {
    this.account = account;
    this.folders = folders;
    this.mailboxes = mailboxes;
    this.memory = memory;
    this.threading = threading;
    this.materializer = materializer;
  }

  /** How the mails stand, where they stood {@code before} at the last look. */
  CompletionStage<AccountEmailSnapshot> scan(AccountEmailSnapshot before) {
    return pass(before, before, Set.of(), 1);
  }

  /**
   * One pass.
   *
   * @param last how the mails stood at the pass before
   * @param lost had a place before, and none then
   */
  private CompletionStage<AccountEmailSnapshot> pass(
      AccountEmailSnapshot before, AccountEmailSnapshot last, Set<ContentId> lost, int number) {
    return memory
        .versions(last.mailboxes().keySet())
        .thenCompose(
            versions ->
                versions.equals(last.versions())
                    ? CompletableFuture.completedStage(last)
                    : tree(last, versions)
                        .thenCompose(
                            tree ->
                                standing(tree, last, versions)
                                    .thenCompose(
                                        known -> with(before, last, tree, known, versions)))
                        .thenCompose(after -> confirm(before, after, lost, number)));
  }

  private CompletionStage<AccountEmailSnapshot> confirm(
      AccountEmailSnapshot before, PassResult after, Set<ContentId> lost, int number) {
    Set<ContentId> missing = new HashSet<>(lost);
    missing.addAll(after.lost());
    missing.removeIf(mail -> after.mails().rows().find(mail).isPresent());
    boolean isFirst = before == AccountEmailSnapshot.EMPTY && number == 1;
    return number < MAX_PASSES && (isFirst || !missing.isEmpty())
        ? pass(before, after.mails(), missing, number + 1)
        : CompletableFuture.completedStage(after.mails());
  }

  private CompletionStage<FolderTree> tree(
      AccountEmailSnapshot last, EmailMetadataStore.Versions versions) {
    return versions.account() == last.versions().account()
        ? CompletableFuture.completedStage(last.tree())
        : folders.tree(account);
  }

  /** All mailboxes of the tree; one that is deleted meanwhile is left out. */
  private CompletionStage<SortedMap<Long, MailboxEntry>> standing(
      FolderTree tree, AccountEmailSnapshot last, Versions versions) {
    SortedMap<Long, MailboxEntry> standing = new TreeMap<>();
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
                standing.put(id.number(), known);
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
              all.forEach(known -> standing.put(known.view().id().number(), known));
              return standing;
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
   * What a pass came to.
   *
   * @param lost mails that have no place any more
   */
  private record PassResult(AccountEmailSnapshot mails, Set<ContentId> lost) {}

  private CompletionStage<PassResult> with(
      AccountEmailSnapshot before,
      AccountEmailSnapshot last,
      FolderTree tree,
      SortedMap<Long, MailboxEntry> standing,
      Versions versions) {
    EmailLocationDiff changes = new EmailLocationDiff(last.mailboxes(), standing);
    return threading
        .prepare(last == AccountEmailSnapshot.EMPTY)
        .thenCompose(
            ready ->
                Source.fromIterator(() -> changes.added().iterator())
                    .grouped(EmailLocationDiff.BATCH_SIZE)
                    .runWith(
                        Sink.foldAsync(
                            last.rows(), (rows, some) -> threading.add(rows, before.rows(), some)),
                        materializer))
        .thenApply(
            rows -> {
              Set<ContentId> lost = new HashSet<>();
              EmailRowTable left =
                  EmailLocationDiff.without(rows, changes.removed().toList(), lost);
              return new PassResult(new AccountEmailSnapshot(versions, tree, standing, left), lost);
            });
  }
}
