package dev.staffetta.jmap.mail.index;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.staffetta.jmap.mail.index.EmailStateToken.AccountPosition;
import dev.staffetta.jmap.mail.index.EmailStateToken.MailboxPosition;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.EmailSearchQuery;
import dev.staffetta.model.EmailSearchQuery.Window;
import dev.staffetta.model.VisibilityChange;
import dev.staffetta.ports.ChangeFeed;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.EmailIndex.AccountStates;
import dev.staffetta.ports.EmailIndex.Counts;
import dev.staffetta.ports.EmailIndex.EmailChangeList;
import dev.staffetta.ports.EmailIndex.EmailList;
import dev.staffetta.ports.EmailIndex.EmailThread;
import dev.staffetta.ports.EmailIndex.FolderChanges;
import dev.staffetta.ports.EmailIndex.FolderList;
import dev.staffetta.ports.EmailIndex.QueryDelta;
import dev.staffetta.ports.EmailIndex.QueryResult;
import dev.staffetta.ports.EmailIndex.ThreadChanges;
import dev.staffetta.ports.EmailIndex.ThreadList;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Mailboxes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.stream.Materializer;

/**
 * The index of one account's emails, which answers the queries of {@link
 * dev.staffetta.ports.EmailIndex}. Before each answer it checks whether any mailbox has changed and
 * queries only those that have, so it keeps itself current and can be discarded at any time. Uses
 * about 50 bytes per email, and 50 more for its references. Thread-safe.
 */
public final class AccountEmailIndex {
  /** How long to wait for a deleted mailbox to finish expunging its messages. */
  private static final Duration MAILBOX_DELETION_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  /**
   * The number of restricted indexes cached. Each takes a few bytes per email and is rebuilt in one
   * pass over the rows.
   */
  private static final int MAX_RESTRICTED_INDEXES = 16;

  /** A smaller index is rebuilt in a few milliseconds. */
  private static final int MIN_EMAILS_TO_RETAIN = 1000;

  private final EmailMetadataStore metadataStore;
  private final EmailQueryExecutor queryExecutor;
  private final Executor executor;
  private final IndexMemoryLimiter memoryLimiter;
  private final Supplier<MailboxScanner> scannerFactory;
  private final AtomicReference<ScanState> lastScan;
  private final ScanCoalescer<ScanState> scans;
  private final Predicate<Long> isReadable;
  private final Cache<Set<Long>, AccountEmailIndex> restrictedIndexes =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MAX_RESTRICTED_INDEXES).build();

  /** The result of the most recent query. */
  private final AtomicReference<CachedQueryResult> cachedResult =
      new AtomicReference<>(CachedQueryResult.EMPTY);

  /** The most recent result of a {@link NewestEmailsFinder}. */
  private volatile Optional<CachedWindow> cachedWindow = Optional.empty();

  /** Whether the last scan is counted in full by the limiter, and has saved all its threads. */
  private volatile boolean isSafeToRetain;

  private record CachedWindow(EmailSearchQuery query, Window window, QueryResult result) {}

  /**
   * The result of the last scan, with the scanner for the next one, which holds the thread links.
   */
  private record ScanState(
      MailboxScanner scanner,
      MailboxCountsCache countsCache,
      AccountEmailSnapshot snapshot,
      EmailDeliveryState delivery) {
    Map<Long, Counts> counts() {
      return countsCache.countsOf(snapshot);
    }

    MailboxStateCodec folders() {
      return MailboxStateCodec.of(snapshot.tree(), counts());
    }
  }

  /**
   * The dependencies of an index.
   *
   * @param work runs CPU-bound tasks of up to tens of milliseconds
   */
  public record IndexEnvironment(
      Folders folders,
      Mailboxes mailboxes,
      ContentStore contents,
      EmailSearchTextCache texts,
      IndexMemoryLimiter room,
      Materializer materializer,
      Executor work) {}

  public AccountEmailIndex(
      AccountId account, EmailMetadataStore metadataStore, IndexEnvironment environment) {
    this.metadataStore = metadataStore;
    this.executor = environment.work();
    this.memoryLimiter = environment.room();
    this.queryExecutor =
        new EmailQueryExecutor(
            account,
            environment.texts(),
            environment.contents(),
            environment.materializer(),
            environment.work());
    this.scannerFactory =
        () ->
            new MailboxScanner(
                account,
                environment.folders(),
                environment.mailboxes(),
                metadataStore,
                new ThreadAssigner(
                    metadataStore,
                    new ThreadKeyReader(
                        account, environment.contents(), environment.materializer()),
                    environment.work()),
                environment.materializer(),
                environment.work());
    this.lastScan = new AtomicReference<>(emptyState());
    this.scans = new ScanCoalescer<>(this::scan, environment.work());
    this.isReadable = mailbox -> true;
  }

  /** An index that scans nothing itself, but filters the snapshots of another. */
  private AccountEmailIndex(AccountEmailIndex whole, Set<Long> readable) {
    this.metadataStore = whole.metadataStore;
    this.executor = whole.executor;
    this.memoryLimiter = whole.memoryLimiter;
    this.queryExecutor = whole.queryExecutor;
    this.scannerFactory = whole.scannerFactory;
    this.lastScan = new AtomicReference<>(emptyState());
    this.scans =
        new ScanCoalescer<>(
            () ->
                whole
                    .currentSnapshot()
                    .thenApplyAsync(
                        all ->
                            advance(
                                lastScan.get(),
                                all.restrictedTo(readable, lastScan.get().snapshot())),
                        whole.executor),
            executor);
    this.isReadable = whole.isReadable.and(readable::contains);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#restrictedTo}. */
  public AccountEmailIndex restrictedTo(Set<Long> mailboxes) {
    return restrictedIndexes
        .asMap()
        .computeIfAbsent(Set.copyOf(mailboxes), readable -> new AccountEmailIndex(this, readable));
  }

  private ScanState advance(ScanState known, AccountEmailSnapshot now) {
    MailboxCountsCache countsCache =
        now == known.snapshot() ? known.countsCache() : known.countsCache().next();
    ScanState next =
        new ScanState(
            known.scanner(), countsCache, now, known.delivery().next(known.snapshot(), now));
    lastScan.set(next);
    return next;
  }

  private ScanState emptyState() {
    return new ScanState(
        scannerFactory.get(),
        new MailboxCountsCache(),
        AccountEmailSnapshot.EMPTY,
        EmailDeliveryState.NONE);
  }

  private CompletionStage<ScanState> scan() {
    ScanState known = lastScan.get();
    return known
        .scanner()
        .scan(known.snapshot())
        .thenApply(
            now -> {
              ScanState next = advance(known, now);
              ThreadAssigner threads = known.scanner().threadAssigner();
              boolean isCounted =
                  memoryLimiter.recordUse(this, now.sizeInBytes() + threads.sizeInBytes());
              isSafeToRetain = isCounted && !threads.hasUnsavedThreads();
              return next;
            });
  }

  /** Whether the index is slow to rebuild, and the node has the memory to keep it while unused. */
  public boolean isWorthRetaining() {
    return isSafeToRetain && lastScan.get().snapshot().rows().size() >= MIN_EMAILS_TO_RETAIN;
  }

  /** Gives the memory of a discarded index to the others, before it is garbage collected. */
  public void release() {
    memoryLimiter.release(this);
  }

  /** Drops the index data to free memory; the next request rebuilds it. */
  void evict() {
    lastScan.set(emptyState());
    dropCaches();
  }

  /** Frees earlier results and the snapshots behind them, which the limiter does not count. */
  public void dropCaches() {
    lastScan.updateAndGet(
        last ->
            new ScanState(
                last.scanner(),
                last.countsCache().withoutOldSnapshot(),
                last.snapshot(),
                last.delivery()));
    cachedResult.set(CachedQueryResult.EMPTY);
    cachedWindow = Optional.empty();
    restrictedIndexes.invalidateAll();
  }

  private CompletionStage<AccountEmailSnapshot> currentSnapshot() {
    return scans.next().thenApply(ScanState::snapshot);
  }

  /** As {@link ChangeFeed#versions}; it does not build the index. */
  public CompletionStage<ChangeFeed.Versions> versions(List<Long> mailboxes) {
    return metadataStore
        .versions(mailboxes)
        .thenApply(
            now ->
                new ChangeFeed.Versions(
                    now.account(), mailboxes.stream().map(now.mailboxes()::get).toList()));
  }

  /** The current states of the account's emails, mailboxes and deliveries. */
  public CompletionStage<AccountStates> states() {
    return scans
        .next()
        .thenApplyAsync(
            now ->
                new AccountStates(
                    now.snapshot().state(), now.folders().list().state(), now.delivery().state()),
            executor);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#emails}. */
  public CompletionStage<EmailList> mails(List<ContentId> ids) {
    return currentSnapshot()
        .thenApply(
            now ->
                new EmailList(
                    now.state(),
                    ids.stream()
                        .flatMap(id -> now.visible(id).stream())
                        .map(VisibleEmail::toEmail)
                        .toList()));
  }

  /** As {@link dev.staffetta.ports.EmailIndex#threads}. */
  public CompletionStage<ThreadList> threads(List<Long> ids) {
    return currentSnapshot()
        .thenApplyAsync(
            now -> {
              Map<Long, List<VisibleEmail>> members = members(now, new HashSet<>(ids));
              return new ThreadList(
                  now.state(),
                  ids.stream()
                      .filter(members::containsKey)
                      .map(id -> new EmailThread(id, oldestFirst(members.get(id))))
                      .toList());
            },
            executor);
  }

  private static Map<Long, List<VisibleEmail>> members(
      AccountEmailSnapshot now, Set<Long> threads) {
    Map<Long, List<VisibleEmail>> members = new HashMap<>();
    now.forEachVisibleInThreads(
        threads,
        mail -> members.computeIfAbsent(mail.row().thread(), key -> new ArrayList<>()).add(mail));
    return members;
  }

  private static List<ContentId> oldestFirst(List<VisibleEmail> mails) {
    return mails.stream()
        .sorted(
            Comparator.<VisibleEmail, java.time.Instant>comparing(m -> m.message().internalDate())
                .thenComparing(mail -> mail.row().id()))
        .map(mail -> mail.row().id())
        .toList();
  }

  /** As {@link dev.staffetta.ports.EmailIndex#folders}. */
  public CompletionStage<FolderList> folders() {
    return scans.next().thenApplyAsync(now -> now.folders().list(), executor);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#folderChanges}. */
  public CompletionStage<FolderChanges> folderChanges(String since, int maxChanges) {
    return scans
        .next()
        .thenApplyAsync(now -> now.folders().changesSince(since, maxChanges), executor);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#changes}. */
  public CompletionStage<EmailChangeList> changes(String since, int maxChanges) {
    return since(since).thenApplyAsync(changes -> changes.emailChanges(maxChanges), executor);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#threadChanges}. */
  public CompletionStage<ThreadChanges> threadChanges(String since, int maxChanges) {
    return since(since)
        .thenCompose(
            changes ->
                loadThreadIds(changes.withoutRow())
                    .thenApplyAsync(gone -> changes.threadChanges(gone, maxChanges), executor));
  }

  private CompletionStage<Map<ContentId, Long>> loadThreadIds(List<ContentId> mails) {
    return metadataStore
        .threads(mails)
        .thenApply(
            known -> {
              Map<ContentId, Long> threads = new HashMap<>();
              known.forEach(
                  assignment ->
                      assignment.ifPresent(found -> threads.put(found.mail(), found.thread())));
              return threads;
            });
  }

  private CompletionStage<EmailChangesCalculator> since(String text) {
    return CompletableFuture.completedStage(text)
        .thenApply(EmailStateToken::read)
        .thenCompose(since -> since(since, System.nanoTime() + MAILBOX_DELETION_TIMEOUT.toNanos()));
  }

  private CompletionStage<EmailChangesCalculator> since(EmailStateToken since, long deadline) {
    return currentSnapshot()
        .thenCompose(
            now ->
                loadVisibilityChanges(now, since.since())
                    .thenCompose(
                        visibilityChanges -> {
                          EmailVisibilityHistory history =
                              new EmailVisibilityHistory(now, since.since(), visibilityChanges);
                          if (visibilityChanges.keySet().stream().allMatch(history::isComplete)) {
                            return CompletableFuture.completedStage(
                                new EmailChangesCalculator(now, history, since));
                          }
                          boolean isDeleted =
                              visibilityChanges.keySet().stream()
                                  .filter(mailbox -> !history.isComplete(mailbox))
                                  .allMatch(mailbox -> !now.mailboxes().containsKey(mailbox));
                          if (!isDeleted || System.nanoTime() - deadline > 0) {
                            throw EmailStateToken.unknownStateRefusal();
                          }
                          return CompletableFuture.supplyAsync(
                                  () -> since(since, deadline),
                                  CompletableFuture.delayedExecutor(
                                      RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS, executor))
                              .thenCompose(stage -> stage);
                        }));
  }

  /** Loads the visibility changes of all mailboxes whose position differs from {@code then}. */
  private CompletionStage<Map<Long, List<VisibilityChange>>> loadVisibilityChanges(
      AccountEmailSnapshot now, AccountPosition then) {
    // A state is the client's input, and the history of an unreadable mailbox must stay hidden.
    if (then.incarnation() != now.moment().incarnation()
        || !then.mailboxes().keySet().stream().allMatch(isReadable)) {
      throw EmailStateToken.unknownStateRefusal();
    }
    Set<Long> changed = new TreeSet<>(then.mailboxes().keySet());
    changed.addAll(now.moment().mailboxes().keySet());
    changed.removeIf(mailbox -> then.of(mailbox).equals(now.moment().of(mailbox)));
    CompletionStage<Map<Long, List<VisibilityChange>>> all =
        CompletableFuture.completedStage(new HashMap<>());
    for (long mailbox : changed) {
      MailboxPosition before = then.of(mailbox);
      if (now.mailboxes().containsKey(mailbox)
          && before.modseq() > now.moment().of(mailbox).modseq()) {
        throw EmailStateToken.unknownStateRefusal();
      }
      all =
          all.thenCombine(
              metadataStore.visibilityChanges(mailbox, before.modseq()),
              (map, visibilityChanges) -> {
                map.put(mailbox, upTo(now, mailbox, visibilityChanges));
                return map;
              });
    }
    return all;
  }

  /** Drops the changes that happened after the mailbox was scanned. */
  private static List<VisibilityChange> upTo(
      AccountEmailSnapshot now, long mailbox, List<VisibilityChange> visibilityChanges) {
    return now.mailboxes().containsKey(mailbox)
        ? visibilityChanges.stream()
            .filter(change -> change.modseq() <= now.moment().of(mailbox).modseq())
            .toList()
        : visibilityChanges;
  }

  /**
   * As {@link dev.staffetta.ports.EmailIndex#find}; stops reading contents once {@code aborted}
   * completes.
   */
  public CompletionStage<QueryResult> find(
      EmailSearchQuery query, Window window, CompletionStage<?> aborted) {
    return scans.next().thenCompose(now -> find(now, query, window, aborted));
  }

  private CompletionStage<QueryResult> find(
      ScanState now, EmailSearchQuery query, Window window, CompletionStage<?> aborted) {
    Optional<NewestEmailsFinder> finder = NewestEmailsFinder.of(now.snapshot(), query, window);
    if (finder.isEmpty() || cachedResult.get().isValidFor(now.snapshot(), query)) {
      return sortedResult(now.snapshot(), query, aborted).thenApply(all -> all.slice(window));
    }
    Optional<QueryResult> cached =
        cachedWindow
            .filter(last -> last.query().equals(query) && last.window().equals(window))
            .map(CachedWindow::result)
            .filter(result -> result.state().equals(now.snapshot().state()));
    if (cached.isPresent()) {
      return CompletableFuture.completedStage(cached.get());
    }
    return CompletableFuture.supplyAsync(
        () -> {
          QueryResult result = finder.get().find(now.counts());
          cachedWindow = Optional.of(new CachedWindow(query, window, result));
          return result;
        },
        executor);
  }

  private CompletionStage<CachedQueryResult> sortedResult(
      AccountEmailSnapshot now, EmailSearchQuery query, CompletionStage<?> aborted) {
    CachedQueryResult before = cachedResult.get();
    return before.isValidFor(now, query)
        ? CompletableFuture.completedStage(before)
        : queryExecutor
            .find(now, query, aborted)
            .thenApply(
                found -> {
                  CachedQueryResult all = CachedQueryResult.of(now, query, found);
                  cachedResult.set(all);
                  return all;
                });
  }

  /** As {@link dev.staffetta.ports.EmailIndex#findChanges}. */
  public CompletionStage<QueryDelta> findChanges(
      EmailSearchQuery query,
      String since,
      Optional<ContentId> upTo,
      int maxChanges,
      CompletionStage<?> aborted) {
    return since(since)
        .thenCompose(
            changes ->
                loadThreadIds(changes.withoutRow())
                    .thenCompose(
                        gone ->
                            queryExecutor
                                .find(
                                    changes.now(),
                                    new EmailSearchQuery(query.filter(), query.orders(), false),
                                    aborted)
                                .thenApplyAsync(
                                    all ->
                                        new QueryResultChanges(changes, gone, query, all)
                                            .report(upTo, maxChanges),
                                    executor)));
  }

  /** As {@link dev.staffetta.ports.EmailIndex#threadsOf}. */
  public CompletionStage<List<Long>> threadsOf(List<ContentId> messages) {
    return currentSnapshot()
        .thenApply(
            now ->
                messages.stream()
                    .map(id -> now.rows().find(id).map(EmailRow::thread).orElse(0L))
                    .toList());
  }
}
