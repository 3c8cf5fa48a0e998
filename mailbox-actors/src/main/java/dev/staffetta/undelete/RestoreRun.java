package dev.staffetta.undelete;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.Quotas;
import dev.staffetta.store.deleted.DeletedMessage;
import dev.staffetta.undelete.DeletedMailReader.Batch;
import dev.staffetta.undelete.DeletedMailReader.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The part of a restore that one request performs, and its counts. Its steps run sequentially, so
 * the fields need no lock.
 */
final class RestoreRun {
  private final AccountId account;
  private final boolean ignoresQuota;
  private final Quotas quotas;
  private final DeletedFolders deletedFolders;
  private final MessageRestorer restorer;

  private final Set<String> restoredFolders = new TreeSet<>();
  private long restoredMessages;
  private long restoredBytes;
  private long overQuotaMessages;

  RestoreRun(
      AccountId account,
      boolean ignoresQuota,
      Quotas quotas,
      DeletedFolders deletedFolders,
      MessageRestorer restorer) {
    this.account = account;
    this.ignoresQuota = ignoresQuota;
    this.quotas = quotas;
    this.deletedFolders = deletedFolders;
    this.restorer = restorer;
  }

  /**
   * Restores a page, and returns whether all of it was handled; if not, it has to be read again.
   */
  CompletionStage<Boolean> restore(Batch page) {
    return Stages.each(
            page.folders(),
            folder ->
                deletedFolders
                    .awaitRecords(account, folder)
                    .thenCompose(done -> deletedFolders.restore(account, folder))
                    .thenRun(() -> restoredFolders.add(folder.getName())))
        .thenCompose(done -> withinQuota(page.messages()))
        .thenCompose(
            fitting ->
                restoreMessages(fitting)
                    .thenApply(
                        isComplete -> {
                          overQuotaMessages +=
                              isComplete ? page.messages().size() - fitting.size() : 0;
                          return isComplete;
                        }));
  }

  DeletedMail.Restored result(Optional<Cursor> next) {
    return new DeletedMail.Restored(
        restoredMessages,
        restoredBytes,
        List.copyOf(restoredFolders),
        overQuotaMessages,
        next.map(Cursor::text));
  }

  private CompletionStage<List<Entry>> withinQuota(List<Entry> entries) {
    if (ignoresQuota || entries.isEmpty()) {
      return CompletableFuture.completedStage(entries);
    }
    return quotas
        .quota(account)
        .thenCompose(
            quota -> {
              List<Entry> fitting = new ArrayList<>();
              long total = 0;
              for (Entry entry : entries) {
                long size = entry.record().message().size();
                if (quota.hasRoom(total + size)) {
                  total += size;
                  fitting.add(entry);
                }
              }
              // The domain has a limit of its own.
              return quotas
                  .hasRoom(account, total)
                  .thenApply(hasRoom -> hasRoom ? fitting : List.<Entry>of());
            });
  }

  private CompletionStage<Boolean> restoreMessages(List<Entry> entries) {
    Map<Long, List<Entry>> byMailbox = new LinkedHashMap<>();
    entries.forEach(
        entry ->
            byMailbox.computeIfAbsent(entry.record().mailbox(), n -> new ArrayList<>()).add(entry));
    long expected = restoredMessages + entries.size();
    return Stages.each(byMailbox.values(), this::restoreToOneFolder)
        .thenApply(done -> restoredMessages == expected);
  }

  private CompletionStage<Void> restoreToOneFolder(List<Entry> entries) {
    List<DeletedMessage> inOldOrder =
        entries.stream()
            .map(Entry::record)
            .sorted(Comparator.comparingLong(record -> record.message().uid()))
            .toList();
    return target(entries.get(0))
        .thenCompose(mailbox -> restorer.restore(mailbox, inOldOrder))
        .thenAccept(
            restored -> {
              restoredMessages += restored.size();
              restoredBytes += restored.stream().mapToLong(record -> record.message().size()).sum();
            });
  }

  private CompletionStage<MailboxId> target(Entry entry) {
    return entry
        .deletedFolder()
        .map(
            folder -> {
              if (!folder.getRestored()) {
                restoredFolders.add(folder.getName());
              }
              return deletedFolders.restore(account, folder);
            })
        .orElseGet(
            () ->
                CompletableFuture.completedStage(new MailboxId(account, entry.record().mailbox())));
  }
}
