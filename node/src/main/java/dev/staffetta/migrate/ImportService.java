package dev.staffetta.migrate;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MessageOriginal;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.MailboxImports;
import dev.staffetta.ports.MailboxImports.ImportRecord;
import dev.staffetta.ports.MailboxImports.Status;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Spool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** The steps of an import on the node: open a folder, add messages, apply changes, and finish. */
public final class ImportService {
  private static final int CHANGES_PER_WRITE = 400;
  private static final long CHANGE_BYTES_PER_WRITE = 256 * 1024;
  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private final Folders folders;
  private final Mailboxes mailboxes;
  private final MailboxImports imports;
  private final Spool spool;
  private final Function<AccountId, CompletionStage<Void>> admission;

  /**
   * Creates the service.
   *
   * @param admission fails for an account into which nothing may be imported now
   */
  public ImportService(
      Folders folders,
      Mailboxes mailboxes,
      MailboxImports imports,
      Spool spool,
      Function<AccountId, CompletionStage<Void>> admission) {
    this.admission = admission;
    this.folders = folders;
    this.mailboxes = mailboxes;
    this.imports = imports;
    this.spool = spool;
  }

  /** Creates the folder if it is missing, and gives it the source's UIDVALIDITY if it can. */
  public CompletionStage<ImportTarget> open(AccountId account, FolderInfo folder) {
    if (!folder.selectable()) {
      return folders
          .subscribe(account, folder.name())
          .thenApply(done -> new ImportTarget(0, new Status(0, 0, false, 0, false)));
    }
    return admittedTree(account)
        .thenCompose(
            tree ->
                tree.mailbox(folder.name())
                    .map(CompletableFuture::completedStage)
                    .orElseGet(() -> folders.create(account, folder.name(), Optional.empty()))
                    .thenCompose(id -> begin(id, tree, folder)));
  }

  /**
   * Resumes the import into a folder, whatever its name is now.
   *
   * @param renames whether it is to get the name in {@code folder}, unless that is taken
   */
  public CompletionStage<ImportTarget> open(MailboxId id, FolderInfo folder, boolean renames) {
    return admittedTree(id.account())
        .thenCompose(
            tree -> {
              String name = nameOf(id, tree);
              String wanted = tree.nameOf(folder.name());
              return renames
                      && id.number() != MailboxId.INBOX
                      && !tree.folders().containsKey(wanted)
                      && !wanted.startsWith(name + "/")
                  ? folders
                      .rename(id.account(), name, wanted)
                      .thenCompose(done -> open(id, folder, false))
                  : begin(id, tree, folder.withName(name));
            });
  }

  private CompletionStage<FolderTree> admittedTree(AccountId account) {
    return admission.apply(account).thenCompose(admitted -> folders.tree(account));
  }

  private static String nameOf(MailboxId id, FolderTree tree) {
    return tree.folders().entrySet().stream()
        .filter(
            entry ->
                entry
                    .getValue()
                    .mailbox()
                    .filter(found -> found.number() == id.number())
                    .isPresent())
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow(
            () ->
                new Refusal(
                    Refusal.Code.NONEXISTENT,
                    "the folder was deleted here meanwhile; run the import again"));
  }

  private CompletionStage<ImportTarget> begin(MailboxId id, FolderTree tree, FolderInfo folder) {
    return imports
        .begin(id, folder.counters())
        .thenCompose(
            status -> {
              boolean isFirstImport = status.position() == 0;
              return subscribe(id.account(), tree, folder, isFirstImport)
                  .thenCompose(done -> isFirstImport ? assignUse(id, tree, folder) : DONE)
                  .thenApply(done -> new ImportTarget(id.number(), status));
            });
  }

  /** A later run only adds subscriptions: the user may have subscribed here since. */
  private CompletionStage<Void> subscribe(
      AccountId account, FolderTree tree, FolderInfo folder, boolean isFirstImport) {
    boolean isSubscribed = tree.subscriptions().contains(tree.nameOf(folder.name()));
    if (folder.subscribed().orElse(isFirstImport)) {
      return isSubscribed ? DONE : folders.subscribe(account, folder.name());
    }
    return isSubscribed && isFirstImport ? folders.unsubscribe(account, folder.name()) : DONE;
  }

  /**
   * Moves the special use to the imported folder. The default folder that had it is deleted if it
   * never held a message.
   */
  private CompletionStage<Void> assignUse(MailboxId id, FolderTree tree, FolderInfo folder) {
    Optional<SpecialUse> use = folder.use().flatMap(FolderInfo::specialUse);
    Optional<Map.Entry<String, FolderTree.Folder>> holder =
        tree.folders().entrySet().stream()
            .filter(entry -> entry.getValue().use().equals(use))
            .findFirst();
    Optional<MailboxId> holderId = holder.flatMap(entry -> entry.getValue().mailbox());
    if (use.isEmpty() || id.number() == MailboxId.INBOX || holderId.equals(Optional.of(id))) {
      return DONE;
    }
    return folders
        .setUseAndSortOrder(id.account(), folder.name(), use, OptionalInt.empty())
        .thenCompose(
            done ->
                holderId.isEmpty() || tree.hasChildren(holder.get().getKey())
                    ? DONE
                    : deleteIfUnused(holderId.get(), holder.get().getKey()));
  }

  private CompletionStage<Void> deleteIfUnused(MailboxId id, String name) {
    return mailboxes
        .view(id)
        .thenCompose(
            view ->
                view.uidNext() == 1 && view.incarnation() == view.uidValidity()
                    ? folders
                        .destroy(id.account(), name, Optional.of(id), false)
                        .thenAccept(gone -> {})
                    : DONE);
  }

  /** The account's folders that can hold messages. */
  public CompletionStage<Source<ImportFolder, ?>> folders(AccountId account) {
    return folders
        .tree(account)
        .thenApply(
            tree -> {
              List<ImportFolder> all = new ArrayList<>();
              tree.folders()
                  .forEach(
                      (name, folder) ->
                          folder
                              .mailbox()
                              .ifPresent(
                                  id ->
                                      all.add(
                                          new ImportFolder(
                                              name,
                                              id.number(),
                                              folder.use().map(SpecialUse::attribute)))));
              return Source.from(all);
            });
  }

  /** The messages that earlier imports added; refused if the folder does not exist. */
  public CompletionStage<Source<ImportedEntry, ?>> records(MailboxId id) {
    return mailboxes
        .view(id)
        .thenApply(
            view ->
                imports
                    .records(id)
                    .map(
                        record ->
                            new ImportedEntry(
                                record.uid(),
                                MessageInfo.of(record.original()),
                                view.messages().sequenceNumber(record.uid()) == 0)));
  }

  /** Appends the messages of a stream of frames. */
  public CompletionStage<Status> append(MailboxId id, Status from, Source<Frame, ?> frames) {
    MessageAssembler assembler =
        new MessageAssembler(
            spool, (original, size) -> imports.maxSizeInBytes(id, from, original, size));
    return imports
        .append(id, from, frames.mapAsync(1, assembler::offer).mapConcat(whole -> whole))
        .whenComplete((status, failure) -> assembler.close());
  }

  /** Applies a stream of {@link MessageChange}s. */
  public CompletionStage<Status> change(
      MailboxId id, Status from, Source<Frame, ?> frames, Materializer materializer) {
    return frames
        .groupedWeightedWithin(
            CHANGE_BYTES_PER_WRITE,
            CHANGES_PER_WRITE,
            frame -> (long) frame.payload().size(),
            Duration.ofSeconds(1))
        .map(batch -> batch.stream().map(frame -> frame.value(MessageChange.class)).toList())
        .runWith(Sink.foldAsync(from, (status, batch) -> change(id, status, batch)), materializer);
  }

  /** The records are written last, so that an interrupted run repeats the changes. */
  private CompletionStage<Status> change(MailboxId id, Status from, List<MessageChange> changes) {
    Map<Set<String>, SortedSet<Long>> added = new HashMap<>();
    Map<Set<String>, SortedSet<Long>> removed = new HashMap<>();
    SortedSet<Long> expunged = new TreeSet<>();
    List<ImportRecord> records = new ArrayList<>();
    for (MessageChange change : changes) {
      if (change.now().isEmpty()) {
        expunged.add(change.uid());
        continue;
      }
      MessageOriginal now = change.now().get().toOriginal();
      Set<String> before = Set.copyOf(change.flagsBefore());
      added.computeIfAbsent(minus(now.flags(), before), flags -> new TreeSet<>()).add(change.uid());
      removed
          .computeIfAbsent(minus(before, now.flags()), flags -> new TreeSet<>())
          .add(change.uid());
      records.add(new ImportRecord(change.uid(), now));
    }
    return store(id, StoreMode.REMOVE, removed)
        .thenCompose(done -> store(id, StoreMode.ADD, added))
        .thenCompose(
            done ->
                expunged.isEmpty()
                    ? DONE
                    : mailboxes
                        .expunge(id, new Mailboxes.Expunge.Exactly(uids(expunged)))
                        .thenAccept(gone -> {}))
        .thenCompose(done -> imports.amend(id, from, records));
  }

  private CompletionStage<Void> store(
      MailboxId id, StoreMode mode, Map<Set<String>, SortedSet<Long>> uidsByFlags) {
    return CompletableFuture.allOf(
        uidsByFlags.entrySet().stream()
            .filter(group -> !group.getKey().isEmpty())
            .map(
                group ->
                    mailboxes
                        .store(id, uids(group.getValue()), mode, group.getKey(), Optional.empty())
                        .toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }

  private static Set<String> minus(Set<String> flagSet, Set<String> others) {
    return flagSet.stream().filter(flag -> !others.contains(flag)).collect(Collectors.toSet());
  }

  private static UidSet uids(SortedSet<Long> uids) {
    return UidSet.ofAscending(uids.stream().mapToLong(Long::longValue));
  }

  /** Raises the folder's UIDNEXT to the source's. */
  public CompletionStage<Status> finish(MailboxId id, FolderInfo folder) {
    return imports.finish(id, folder.counters());
  }
}
