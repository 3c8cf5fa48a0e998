package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.AccountMails.Known;
import dev.staffetta.jmap.mail.index.MailMemory.Versions;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.MailboxView;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Refusal;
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
final class Look {
  /** Mailboxes that are asked at the same time. */
  private static final int AT_ONCE = 16;

  /** In an account that never rests what is missing so often is gone. */
  private static final int MOST_PASSES = 8;

  private final AccountId account;
  private final Folders folders;
  private final Mailboxes mailboxes;
  private final MailMemory memory;
  private final Threading threading;
  private final Materializer materializer;

  Look(
      AccountId account,
      Folders folders,
      Mailboxes mailboxes,
      MailMemory memory,
      Threading threading,
      Materializer materializer) {
    this.account = account;
    this.folders = folders;
    this.mailboxes = mailboxes;
    this.memory = memory;
    this.threading = threading;
    this.materializer = materializer;
  }

  /** How the mails stand, where they stood {@code before} at the last look. */
  CompletionStage<AccountMails> since(AccountMails before) {
    return pass(before, before, Set.of(), 1);
  }

  /**
   * One pass.
   *
   * @param last how the mails stood at the pass before
   * @param lost had a place before, and none then
   */
  private CompletionStage<AccountMails> pass(
      AccountMails before, AccountMails last, Set<ContentId> lost, int number) {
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

  private CompletionStage<AccountMails> confirm(
      AccountMails before, Passed after, Set<ContentId> lost, int number) {
    Set<ContentId> missing = new HashSet<>(lost);
    missing.addAll(after.lost());
    missing.removeIf(mail -> after.mails().rows().find(mail).isPresent());
    boolean isFirst = before == AccountMails.NOTHING && number == 1;
    return number < MOST_PASSES && (isFirst || !missing.isEmpty())
        ? pass(before, after.mails(), missing, number + 1)
        : CompletableFuture.completedStage(after.mails());
  }

  private CompletionStage<FolderTree> tree(AccountMails last, MailMemory.Versions versions) {
    return versions.account() == last.versions().account()
        ? CompletableFuture.completedStage(last.tree())
        : folders.tree(account);
  }

  /** All mailboxes of the tree; one that is deleted meanwhile is left out. */
  private CompletionStage<SortedMap<Long, Known>> standing(
      FolderTree tree, AccountMails last, Versions versions) {
    SortedMap<Long, Known> standing = new TreeMap<>();
    List<MailboxId> changed = new ArrayList<>();
    tree.folders().values().stream()
        .flatMap(folder -> folder.mailbox().stream())
        .forEach(
            id -> {
              Known known = last.mailboxes().get(id.number());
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
        .mapAsync(AT_ONCE, this::view)
        .mapConcat(view -> view.stream().toList())
        .map(Known::of)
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
  private record Passed(AccountMails mails, Set<ContentId> lost) {}

  private CompletionStage<Passed> with(
      AccountMails before,
      AccountMails last,
      FolderTree tree,
      SortedMap<Long, Known> standing,
      Versions versions) {
    PlaceChanges changes = new PlaceChanges(last.mailboxes(), standing);
    return threading
        .prepare(last == AccountMails.NOTHING)
        .thenCompose(
            ready ->
                Source.fromIterator(() -> changes.come().iterator())
                    .grouped(PlaceChanges.AT_ONCE)
                    .runWith(
                        Sink.foldAsync(
                            last.rows(), (rows, some) -> threading.add(rows, before.rows(), some)),
                        materializer))
        .thenApply(
            rows -> {
              Set<ContentId> lost = new HashSet<>();
              MailRows left = PlaceChanges.without(rows, changes.gone().toList(), lost);
              return new Passed(new AccountMails(versions, tree, standing, left), lost);
            });
  }
}
