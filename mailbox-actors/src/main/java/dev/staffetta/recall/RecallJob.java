package dev.staffetta.recall;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.Refusal;
import dev.staffetta.model.UidSet;
import dev.staffetta.store.Store;
import dev.staffetta.store.jobs.DueQueue;
import dev.staffetta.store.jobs.Job;
import dev.staffetta.store.jobs.JobTimer;
import dev.staffetta.store.jobs.LeaderJob;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.DueIndex;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.table.DomainGeneration;
import dev.staffetta.store.table.DomainKey;
import dev.staffetta.store.table.Row;
import dev.staffetta.store.table.RowRange;
import dev.staffetta.store.table.Tables;
import dev.staffetta.store.table.Transaction;
import dev.staffetta.undelete.RecalledMail;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Advances and erases the recalls of the partitions that this node leads, a page at a time. A step
 * stores its result only if the recall has not changed meanwhile. After a crash, the next leader
 * repeats that step, which does no harm.
 */
final class RecallJob {
  private static final Logger log = LoggerFactory.getLogger(RecallJob.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** After this time a recall lets the other domains of its partition have a turn. */
  private static final Duration TIME_SLICE = Duration.ofSeconds(5);

  private static final int DOMAINS_AT_ONCE = 4;
  private static final int ACCOUNTS_PER_STEP = 128;
  private static final int DELETES_PER_WRITE = 200;

  private final RecallContext context;
  private final Store store;
  private final Tables tables;
  private final DueQueue due;
  private final TraceReader traceReader;

  RecallJob(RecallContext context) {
    this.context = context;
    this.store = context.store();
    this.tables = context.tables();
    this.due = new DueQueue(store, DueIndex.RECALL, context::now, DOMAINS_AT_ONCE);
    this.traceReader = new TraceReader(context);
  }

  void start(JobTimer timer) {
    new LeaderJob(Job.RECALL, Level.INFO, store, this::runRound)
        .start(timer, INTERVAL, due::mayHaveWork);
  }

  CompletionStage<Void> runRound(int partition) {
    return due.drain(
        partition,
        entries ->
            Stages.map(
                entries.stream().collect(Collectors.groupingBy(due::taskName)).entrySet(),
                domain ->
                    store
                        .jobs()
                        .<Object>run(
                            Job.RECALL,
                            domain.getKey(),
                            false,
                            () -> run(partition, domain.getValue()).thenApply(done -> true))));
  }

  /** Works for the domain of these entries, and moves them to its next due time. */
  private CompletionStage<Void> run(int partition, List<KeyValueScan.Pair> entries) {
    String domain = DueIndex.RECALL.texts(entries.get(0).key()).get(0);
    List<Instant> dueTimes = new ArrayList<>();
    long endNanos = System.nanoTime() + TIME_SLICE.toNanos();
    return tables
        .generationOf(domain)
        .thenCompose(generation -> context.recalls(generation, Recalls.MAX_STORED))
        .thenCompose(
            all ->
                Stages.each(
                    all, first -> Stages.repeat(first, row -> advance(row, endNanos, dueTimes))))
        .thenCompose(
            done -> {
              Optional<Instant> next =
                  dueTimes.stream()
                      .min(Comparator.naturalOrder())
                      .map(time -> Comparators.max(time, context.now()));
              return Stages.each(entries, entry -> due.complete(partition, entry, next));
            });
  }

  /** Runs one step if it is due, and returns the recall if there is time for another. */
  private CompletionStage<Optional<Row<DomainKey, Recall>>> advance(
      Row<DomainKey, Recall> stored, long endNanos, List<Instant> dueTimes) {
    Optional<Recall> recall = stored.value();
    recall.map(Recall::dueTime).ifPresent(dueTimes::add);
    if (recall.filter(found -> !found.dueTime().isAfter(context.now())).isEmpty()
        || store.isPaused(Job.RECALL)
        || !store.leads(store.partitionOf(stored.key().generation().domain()))) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return CompareAndSet.isApplied(step(stored, recall.get()))
        .thenCompose(
            isApplied ->
                System.nanoTime() - endNanos > 0
                    ? CompletableFuture.completedStage(Optional.empty())
                    : tables.read(RecallTables.RECALLS, stored.key()).thenApply(Optional::of));
  }

  private CompletionStage<Void> step(Row<DomainKey, Recall> stored, Recall recall) {
    DomainGeneration domain = stored.key().generation();
    if (recall.hasExpired(context.now())) {
      return erase(
          stored,
          domain.key(RecallTables.target(recall, "")),
          domain.key(RecallTables.marks(recall)));
    }
    Transaction batch = tables.transaction();
    return (recall.trace().untilMicros() > 0
            ? traceReader.readPage(domain, recall, batch)
            : visitPage(domain, recall, batch))
        .thenCompose(
            next ->
                batch
                    .replace(stored, next)
                    .commit()
                    .thenRun(() -> logIfEnded(domain.domain(), next)));
  }

  private CompletionStage<Void> erase(
      Row<DomainKey, Recall> stored, DomainKey targets, DomainKey marks) {
    return erase(RecallTables.TARGETS.startingWith(targets), stored)
        .thenCompose(done -> erase(RecallTables.MARKS.startingWith(marks), stored))
        .thenCompose(done -> tables.transaction().delete(stored).commit());
  }

  /** Stops if a late confirmation or undo has given the recall more time. */
  private CompletionStage<Void> erase(RowRange<?, ?> rows, Row<DomainKey, Recall> stored) {
    return tables.forEachPage(
        rows,
        DELETES_PER_WRITE,
        page -> {
          Transaction deletion = tables.transaction().require(stored);
          page.forEach(deletion::erase);
          return deletion.commit();
        });
  }

  private CompletionStage<Recall> visitPage(
      DomainGeneration domain, Recall recall, Transaction batch) {
    Recall.Pass pass = recall.pass();
    Function<String, DomainKey> keyOf = account -> domain.key(RecallTables.target(recall, account));
    return tables
        .values(
            RecallTables.TARGETS.startingWith(keyOf.apply("")).after(keyOf.apply(pass.after())),
            ACCOUNTS_PER_STEP)
        .thenCompose(
            page -> {
              if (page.isEmpty()) {
                return CompletableFuture.completedStage(recall.afterRound(context.now()));
              }
              List<Target> pending =
                  page.stream().filter(target -> target.pass() < pass.number()).toList();
              return Stages.mapInBatches(pending, target -> visit(domain, recall, target))
                  .thenApply(
                      results -> {
                        Recall.Counts sum = Recall.Counts.NONE;
                        long completed = 0;
                        for (int i = 0; i < pending.size(); i++) {
                          if (results.get(i).isPresent()) {
                            Target target = pending.get(i);
                            batch.put(
                                RecallTables.TARGETS,
                                keyOf.apply(target.account()),
                                target.completed(pass.number()));
                            sum = sum.plus(results.get(i).get());
                            completed++;
                          }
                        }
                        String last = Iterables.getLast(page).account();
                        return recall.with(
                            pass.advanced(last, completed, pending.size() - completed), sum);
                      });
            });
  }

  /** Empty if the account has failed, which must not hold up the others. */
  private CompletionStage<Optional<Recall.Counts>> visit(
      DomainGeneration generation, Recall recall, Target target) {
    return Stages.done()
        .thenCompose(
            start -> context.directory().withCurrentAddress(AccountId.ofKey(target.account())))
        .thenCompose(
            account ->
                isReached(generation, recall, account)
                    .thenCompose(
                        isReached ->
                            isReached
                                ? Refusal.unless(
                                        Refusal.Code.NONEXISTENT, context.folders().tree(account))
                                    .thenCompose(
                                        tree ->
                                            tree.isEmpty()
                                                ? CompletableFuture.completedStage(
                                                    Recall.Counts.NONE)
                                                : visit(
                                                    recall,
                                                    new CopyFinder(
                                                        context,
                                                        generation,
                                                        recall,
                                                        target,
                                                        account,
                                                        tree.get())))
                                : CompletableFuture.completedStage(Recall.Counts.NONE)))
        .thenApply(Optional::of)
        .exceptionally(
            failure -> {
              log.info(
                  "Recall {} of {} failed for {}: {}",
                  recall.id(),
                  generation.domain(),
                  target.account(),
                  Stages.cause(failure).toString());
              return Optional.empty();
            });
  }

  /**
   * An account that has moved to another domain may be another tenant's. It only gets back what
   * this recall has taken.
   */
  private CompletionStage<Boolean> isReached(
      DomainGeneration generation, Recall recall, AccountId account) {
    boolean isInDomain = account.domain().equals(generation.domain());
    return recall
        .author()
        .filter(any -> isInDomain && recall.state() != Recall.State.UNDOING)
        .map(author -> context.protectedAccounts().isOpenTo(author, account))
        .orElseGet(
            () ->
                CompletableFuture.completedStage(
                    isInDomain || recall.state() == Recall.State.UNDOING));
  }

  private CompletionStage<Recall.Counts> visit(Recall recall, CopyFinder copies) {
    RecalledMail recalled = context.recalledMail();
    AccountId account = copies.account();
    Instant time = recall.retention().deletedAt();
    return switch (recall.state()) {
      case SEARCHING, READY -> {
        AtomicLong found = new AtomicLong();
        yield copies
            .forEach(
                (mailbox, rows) -> CompletableFuture.completedStage(found.addAndGet(rows.size())))
            .thenApply(done -> new Recall.Counts(Long.signum(found.get()), found.get(), 0, 0));
      }
      case RECALLING, RECALLED ->
          copies
              .forEach(
                  (mailbox, rows) ->
                      recalled
                          .requireRoom(account, rows.stream().mapToLong(Message::size).sum())
                          .thenCompose(hasRoom -> remove(recall, mailbox, rows)))
              .thenCompose(done -> recalled.eraseDeletedCopies(account, time))
              // Counts what is kept, which includes the work of an interrupted attempt.
              .thenCompose(done -> recalled.count(account, time))
              .thenApply(count -> new Recall.Counts(0, 0, count, 0));
      case UNDOING, UNDONE ->
          recalled
              .restore(account, copies.tree(), time)
              .thenApply(count -> new Recall.Counts(0, 0, 0, count));
    };
  }

  private CompletionStage<Void> remove(Recall recall, MailboxId mailbox, List<Message> rows) {
    UidSet uids = UidSet.ofAscending(rows.stream().mapToLong(Message::uid));
    return context
        .mailboxes()
        .recall(mailbox, uids, recall.retention())
        .thenAccept(
            count -> {
              if (count < uids.size()) {
                throw CopyFinder.movedMeanwhile();
              }
            });
  }

  private static void logIfEnded(String domain, Recall recall) {
    if (!recall.state().isRunning()) {
      log.info("Recall {} of {} is {}: {}", recall.id(), domain, recall.state(), recall.counts());
    }
  }
}
