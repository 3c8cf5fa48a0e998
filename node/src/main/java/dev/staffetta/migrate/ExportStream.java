package dev.staffetta.migrate;

import com.google.common.collect.Streams;
import dev.staffetta.core.memory.MemoryBudget;
import dev.staffetta.core.memory.RequestMemory;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.core.model.FolderTree;
import dev.staffetta.core.model.MailboxId;
import dev.staffetta.core.model.MailboxView;
import dev.staffetta.core.model.Message;
import dev.staffetta.core.model.Refusal;
import dev.staffetta.core.model.SpecialUse;
import dev.staffetta.dav.groupwareaccess.ReservedReads;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.ContentStore.SmallRange;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.UidlTable;
import dev.staffetta.ports.accountdata.AccountDataCodec;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.ports.accountdata.AccountDataType;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.ports.groupware.CollectionKind;
import dev.staffetta.ports.groupware.GroupwareStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Reads the folders, messages and exported data types of an account as {@link Frame}s, as fast as
 * they are consumed. Each folder is read as it stands when its turn comes.
 */
public final class ExportStream {
  private static final int BATCHES_READ_AHEAD = 4;

  /** The frames around a message. */
  private static final long MESSAGE_OVERHEAD_BYTES = 512;

  /**
   * The batches that are read ahead, of up to two frames' data each, and the buffers behind them.
   */
  private static final long STREAM_BYTES = 4L * BATCHES_READ_AHEAD * Frame.DATA_BYTES;

  private final Folders folders;
  private final Mailboxes mailboxes;
  private final ContentStore contents;
  private final Function<MailboxView, CompletionStage<UidlTable>> importedUidls;
  private final Quotas quotas;
  private final AccountDataStore accountData;
  private final GroupwareStore groupware;

  public ExportStream(
      Folders folders,
      Mailboxes mailboxes,
      ContentStore contents,
      Function<MailboxView, CompletionStage<UidlTable>> importedUidls,
      Quotas quotas,
      AccountDataStore accountData,
      GroupwareStore groupware) {
    this.folders = folders;
    this.mailboxes = mailboxes;
    this.contents = contents;
    this.importedUidls = importedUidls;
    this.quotas = quotas;
    this.accountData = accountData;
    this.groupware = groupware;
  }

  /** The frames; refused if the account does not exist, or if there is no memory for them. */
  public CompletionStage<Source<Frame, NotUsed>> of(AccountId account, RequestMemory memory) {
    return of(account, kind -> true, memory);
  }

  /** The frames, with only these kinds of address books, calendars and files. */
  public CompletionStage<Source<Frame, NotUsed>> of(
      AccountId account, Predicate<CollectionKind> kinds, RequestMemory memory) {
    GroupwareExport collections =
        new GroupwareExport(ReservedReads.of(GroupwareStore.class, groupware, memory));
    return mailFollowedBy(
        account, dataFiles(account).concat(collections.of(account, kinds)), memory);
  }

  /** Without the frames of files, on which the readers of release 0.2.0 fail. */
  public CompletionStage<Source<Frame, NotUsed>> mailOf(AccountId account, RequestMemory memory) {
    return mailFollowedBy(account, Source.empty(), memory);
  }

  private CompletionStage<Source<Frame, NotUsed>> mailFollowedBy(
      AccountId account, Source<Frame, NotUsed> files, RequestMemory memory) {
    return memory
        .reserve(STREAM_BYTES)
        .thenRun(() -> memory.add(STREAM_BYTES))
        .thenCompose(reserved -> folders.tree(account))
        .thenCombine(
            quotas.quota(account),
            (tree, quota) -> {
              NavigableSet<String> names = new TreeSet<>(tree.subscriptions());
              tree.folders().keySet().stream()
                  .filter(name -> tree.mailbox(name).isPresent())
                  .forEach(names::add);
              return Source.single(Frame.json(Frame.Type.TOTAL, quota.used()))
                  .concat(Source.from(names).flatMapConcat(name -> folder(tree, name)))
                  .concat(files)
                  .concat(Source.single(Frame.of(Frame.Type.COMPLETE)));
            });
  }

  private Source<Frame, NotUsed> folder(FolderTree tree, String name) {
    Optional<Boolean> subscribed = Optional.of(tree.subscriptions().contains(name));
    Optional<FolderTree.Folder> folder = Optional.ofNullable(tree.folders().get(name));
    Optional<MailboxId> id = folder.flatMap(FolderTree.Folder::mailbox);
    if (id.isEmpty()) {
      return Source.single(
          Frame.json(
              Frame.Type.FOLDER,
              new FolderInfo(name, false, Optional.empty(), subscribed, 0, 0, 0)));
    }
    Optional<String> use = folder.get().use().map(SpecialUse::attribute);
    return Source.completionStage(unlessDeleted(mailboxes.view(id.get())))
        .mapConcat(view -> view.stream().toList())
        .flatMapConcat(
            view ->
                Source.single(
                        Frame.json(
                            Frame.Type.FOLDER,
                            new FolderInfo(
                                name,
                                true,
                                use,
                                subscribed,
                                view.uidValidity(),
                                view.uidNext(),
                                view.highestModseq())))
                    .concat(messages(view)));
  }

  /** Only the INBOX has unique-ids. Their memory is given back however the stream ends. */
  private Source<Frame, NotUsed> messages(MailboxView view) {
    if (view.id().number() != MailboxId.INBOX) {
      return messages(view, UidlTable.EMPTY);
    }
    CompletableFuture<Void> ended = new CompletableFuture<>();
    return Source.lazyCompletionStage(
            () -> {
              CompletionStage<UidlTable> reading = importedUidls.apply(view);
              reading.thenAcceptBoth(ended, (uidls, done) -> uidls.close());
              return reading;
            })
        .flatMapConcat(uidls -> messages(view, uidls))
        .watchTermination(
            (unused, termination) -> {
              termination.whenComplete((done, failure) -> ended.complete(null));
              return NotUsed.getInstance();
            });
  }

  private Source<Frame, NotUsed> messages(MailboxView view, UidlTable uidls) {
    AccountId account = view.id().account();
    return ExportRows.of(account, view.messages(), MemoryBudget.node())
        .groupedWeighted(
            (long) Frame.DATA_BYTES, message -> MESSAGE_OVERHEAD_BYTES + message.size())
        .mapAsync(
            BATCHES_READ_AHEAD,
            batch ->
                readStarts(account, batch)
                    .thenApply(starts -> frames(view, uidls, batch, starts.iterator())))
        .flatMapConcat(frames -> frames);
  }

  private CompletionStage<List<Optional<ByteString>>> readStarts(
      AccountId account, List<Message> batch) {
    return contents.readSmall(
        account,
        batch.stream()
            .filter(message -> !message.isExpunged())
            .map(
                message ->
                    new SmallRange(
                        message.content(), 0, (int) Math.min(message.size(), Frame.DATA_BYTES)))
            .toList());
  }

  private Source<Frame, NotUsed> frames(
      MailboxView view,
      UidlTable uidls,
      List<Message> batch,
      Iterator<Optional<ByteString>> starts) {
    List<Source<Frame, NotUsed>> parts = new ArrayList<>();
    List<Frame> frames = new ArrayList<>();
    for (Message message : batch) {
      MessageInfo info = info(view, message, uidls);
      Optional<ByteString> start = message.isExpunged() ? Optional.empty() : starts.next();
      if (start.isEmpty()) {
        frames.add(Frame.json(Frame.Type.ABORT, info));
        continue;
      }
      frames.add(Frame.json(Frame.Type.MESSAGE, info));
      frames.add(new Frame(Frame.Type.DATA, start.get()));
      long rest = message.size() - start.get().size();
      if (rest > 0) {
        parts.add(Source.from(frames));
        parts.add(
            contents
                .read(view.id().account(), message.content(), start.get().size(), rest)
                .map(bytes -> new Frame(Frame.Type.DATA, bytes)));
        frames = new ArrayList<>();
      }
      frames.add(Frame.of(Frame.Type.END));
    }
    parts.add(Source.from(frames));
    return parts.stream().reduce(Source::concat).orElseThrow();
  }

  private static MessageInfo info(MailboxView view, Message message, UidlTable uidls) {
    Optional<String> uidl =
        view.id().number() == MailboxId.INBOX
            ? Optional.of(
                uidls.find(message.uid()).orElse(view.uidValidity() + "." + message.uid()))
            : Optional.empty();
    return new MessageInfo(
        view.uidValidity(),
        message.uid(),
        message.content().low(),
        message.internalDate().getEpochSecond(),
        message.flagSet().allNames().stream().sorted().toList(),
        uidl);
  }

  private Source<Frame, NotUsed> dataFiles(AccountId account) {
    return Source.from(AccountDataTypes.all())
        .filter(type -> type.export() == AccountDataType.Export.AS_FILES)
        .flatMapConcat(
            type ->
                valuesById(account, type)
                    .mapConcat(
                        row ->
                            row.getValue()
                                .map(
                                    bytes ->
                                        file(new DataFileInfo(type.name(), row.getKey()), bytes))
                                .orElse(List.of())));
  }

  private Source<Map.Entry<String, Optional<ByteString>>, NotUsed> valuesById(
      AccountId account, AccountDataType type) {
    AccountDataCodec<Optional<ByteString>> codec = AccountDataCodec.bytes(type);
    if (!type.hasRows()) {
      return Source.completionStage(accountData.read(account, codec))
          .map(value -> Map.entry("", value));
    }
    return Source.unfoldAsync(
            "",
            (String afterId) ->
                accountData
                    .rows(account, codec, afterId)
                    .thenApply(
                        page ->
                            Streams.findLast(page.stream())
                                .map(last -> Pair.create(last.getKey(), page))))
        .mapConcat(page -> page);
  }

  static List<Frame> file(DataFileInfo info, ByteString bytes) {
    List<Frame> frames = new ArrayList<>(List.of(Frame.json(Frame.Type.FILE, info)));
    frames.addAll(fileData(bytes));
    return frames;
  }

  static List<Frame> fileData(ByteString bytes) {
    List<Frame> frames = new ArrayList<>();
    for (int start = 0; start < bytes.size(); start += Frame.DATA_BYTES) {
      frames.add(new Frame(Frame.Type.FILE_DATA, bytes.slice(start, start + Frame.DATA_BYTES)));
    }
    return frames;
  }

  private static <T> CompletionStage<Optional<T>> unlessDeleted(CompletionStage<T> reading) {
    return reading.handle(
        (value, failure) -> {
          if (failure != null && Refusal.of(failure).code() != Refusal.Code.NONEXISTENT) {
            throw Refusal.of(failure);
          }
          return Optional.ofNullable(value);
        });
  }
}
