package dev.staffetta.jmap.mail.index;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import dev.staffetta.async.Stages;
import dev.staffetta.jmap.mail.index.AccountEmailIndex.IndexEnvironment;
import dev.staffetta.jmap.mail.index.EmailRow.LocatedMessage;
import dev.staffetta.memory.Reservation;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Keywords;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageSegment;
import dev.staffetta.model.MessageTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Writes the messages that one update finds to the index, in batches of bounded size. Writing a
 * message twice changes nothing. Each call must complete before the next.
 */
final class IndexWriter {
  static final int BATCH_SIZE = 4 * MessageSegment.CAPACITY;

  private static final int BYTES_PER_MESSAGE = 1500;

  /** A batch fits into the share that an account gets even when the budget is exhausted. */
  private static final int BUDGET_DIVISOR = 32;

  private final AccountId account;
  private final OpenIndex index;
  private final IndexEnvironment environment;
  private final ThreadAssigner threads;
  private final Reservation memory;
  private final int batchSize;

  /** In id order, so that emails are threaded as they arrived, whatever their mailboxes. */
  private final SortedMap<ContentId, List<LocatedMessage>> batch = new TreeMap<>();

  private long batchBytes;
  private long accountedBytes;
  private boolean skipsUnassigned;
  private final Map<Long, Long> firstSkippedUids = new HashMap<>();

  /**
   * Creates a writer.
   *
   * @param memory grows with the changes that cannot be saved
   */
  IndexWriter(
      AccountId account, OpenIndex index, IndexEnvironment environment, Reservation memory) {
    this.account = account;
    this.index = index;
    this.environment = environment;
    this.memory = memory;
    this.batchSize =
        (int)
            Longs.constrainToRange(
                environment.memory().budget().limitInBytes() / BUDGET_DIVISOR / BYTES_PER_MESSAGE,
                1,
                BATCH_SIZE);
    this.threads =
        new ThreadAssigner(
            index,
            new ThreadKeyReader(account, environment.contents(), environment.materializer()),
            environment.work());
    this.accountedBytes = index.records().unsavedBytes();
  }

  /**
   * Makes full batches skip the emails without a stored thread, which may belong to a thread that
   * is not indexed yet.
   */
  void skipUnassigned() {
    skipsUnassigned = true;
  }

  /** Ends {@link #skipUnassigned}, and returns the first skipped UID of each mailbox. */
  CompletionStage<Map<Long, Long>> stopSkipping() {
    return (firstSkippedUids.isEmpty() ? Stages.done() : flush())
        .thenApply(
            done -> {
              skipsUnassigned = false;
              return firstSkippedUids;
            });
  }

  CompletionStage<Void> add(long mailbox, Message message) {
    batch
        .computeIfAbsent(message.content(), id -> new ArrayList<>(1))
        .add(new LocatedMessage(mailbox, message));
    batchBytes +=
        BYTES_PER_MESSAGE + (long) Keywords.MAX_LENGTH * message.keywords().names().size();
    return batchBytes < (long) batchSize * BYTES_PER_MESSAGE ? Stages.done() : flush();
  }

  CompletionStage<Void> flush() {
    return batch.isEmpty() ? Stages.done() : edit(batchBytes, this::writeBatch);
  }

  /** Removes the copies of these emails that are not in their mailbox's table any more. */
  CompletionStage<Void> removeExpunged(List<ContentId> emails, long mailbox, MessageTable table) {
    return Stages.each(
        Lists.partition(emails, batchSize),
        some ->
            edit(
                (long) some.size() * BYTES_PER_MESSAGE,
                editor -> {
                  some.forEach(id -> editor.removeExpunged(id, mailbox, table));
                  return Stages.done();
                }));
  }

  private CompletionStage<Void> writeBatch(IndexEditor editor) {
    List<ContentId> unknown = new ArrayList<>();
    batch.forEach(
        (id, messages) ->
            editor
                .find(id)
                .ifPresentOrElse(row -> editor.put(row, messages), () -> unknown.add(id)));
    return (skipsUnassigned ? threads.load(unknown) : threads.loadOrAssign(unknown))
        .thenAcceptAsync(
            assignments -> {
              for (ContentId id : unknown) {
                List<LocatedMessage> messages = batch.get(id);
                if (assignments.containsKey(id)) {
                  editor.put(
                      EmailRow.withoutCopies(assignments.get(id), messages.get(0).message().size()),
                      messages);
                } else {
                  messages.forEach(
                      each ->
                          firstSkippedUids.merge(each.mailbox(), each.message().uid(), Math::min));
                }
              }
              batch.clear();
              batchBytes = 0;
            },
            environment.work());
  }

  private CompletionStage<Void> edit(
      long bytes, Function<IndexEditor, CompletionStage<Void>> change) {
    IndexEditor editor = new IndexEditor(index);
    return environment
        .memory()
        .run(
            account,
            bytes,
            reserved ->
                CompletableFuture.completedStage(editor)
                    .thenComposeAsync(change, environment.work())
                    .thenCompose(
                        done -> {
                          editor.finish();
                          return index.saveProgress();
                        }))
        .thenRun(
            () -> {
              long growth = index.records().unsavedBytes() - accountedBytes;
              if (growth > 0) {
                memory.grow(growth);
                accountedBytes += growth;
              }
            });
  }
}
