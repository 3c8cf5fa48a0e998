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
  /** A mailbox that was deleted may need so long to let its messages go. */
  private static final Duration MAILBOX_DELETION_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  /** Each takes a few bytes per email, and is rebuilt in one pass over the rows. */
  private static final int MAX_RESTRICTED_INDEXES = 16;

  private final EmailMetadataStore memory;
  private final EmailQueryExecutor finder;
  private final Executor work;
  private final Supplier<MailboxScanner> newLook;
  private final AtomicReference<ScanState> last;
  private final ScanCoalescer<ScanState> looks;
  private final Predicate<Long> isReadable;
  private final Cache<Set<Long>, AccountEmailIndex> restricted =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MAX_RESTRICTED_INDEXES).build();

  /** What was found last. */
  private final AtomicReference<CachedQueryResult> inOrder =
      new AtomicReference<>(CachedQueryResult.EMPTY);

  /** What the last look came to, and who looks next: he knows by what mails find their threads. */
  private record ScanState(
      MailboxScanner look, AccountEmailSnapshot mails, EmailDeliveryState delivery) {}

  /**
   * What an index asks.
   *
   * @param work where it may reckon for some hundredths of a second
   */
  public record IndexEnvironment(
      Folders folders,
      Mailboxes mailboxes,
      ContentStore contents,
      EmailSearchTextCache texts,
      IndexMemoryLimiter room,
      Materializer materializer,
      Executor work) {}

  public AccountEmailIndex(AccountId account, EmailMetadataStore memory, IndexEnvironment around) {
    this.memory = memory;
    this.work = around.work();
    this.finder =
        new EmailQueryExecutor(
            account, around.texts(), around.contents(), around.materializer(), around.work());
    this.newLook =
        () ->
            new MailboxScanner(
                account,
                around.folders(),
                around.mailboxes(),
                memory,
                new ThreadAssigner(
                    memory, new ThreadKeyReader(account, around.contents(), around.materializer())),
                around.materializer());
    this.last = new AtomicReference<>(nothing());
    this.looks = new ScanCoalescer<>(() -> look(around.room()), around.work());
    this.isReadable = mailbox -> true;
  }

  /** An index that scans nothing itself, but filters the snapshots of another. */
  private AccountEmailIndex(AccountEmailIndex whole, Set<Long> readable) {
    this.memory = whole.memory;
    this.work = whole.work;
    this.finder = whole.finder;
    this.newLook = whole.newLook;
    this.last = new AtomicReference<>(nothing());
    this.looks =
        new ScanCoalescer<>(
            () ->
                whole
                    .now()
                    .thenApplyAsync(
                        all -> advance(last.get(), all.restrictedTo(readable, last.get().mails())),
                        whole.work),
            work);
    this.isReadable = whole.isReadable.and(readable::contains);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#restrictedTo}. */
  public AccountEmailIndex restrictedTo(Set<Long> mailboxes) {
    return restricted
        .asMap()
        .computeIfAbsent(Set.copyOf(mailboxes), readable -> new AccountEmailIndex(this, readable));
  }

  private ScanState advance(ScanState known, AccountEmailSnapshot now) {
    ScanState next = new ScanState(known.look(), now, known.delivery().next(known.mails(), now));
    last.set(next);
    return next;
  }

  private ScanState nothing() {
    return new ScanState(newLook.get(), AccountEmailSnapshot.EMPTY, EmailDeliveryState.NONE);
  }

  private CompletionStage<ScanState> look(IndexMemoryLimiter room) {
    ScanState known = last.get();
    return known
        .look()
        .scan(known.mails())
        .thenApply(
            now -> {
              ScanState next = advance(known, now);
              room.recordUse(this, now.rows().size());
              return next;
            });
  }

  /** Gives its memory away; who asks next has it made again. */
  void evict() {
    last.set(nothing());
    inOrder.set(CachedQueryResult.EMPTY);
    restricted.invalidateAll();
  }

  private CompletionStage<AccountEmailSnapshot> now() {
    return looks.next().thenApply(ScanState::mails);
  }

  /** As {@link ChangeFeed#versions}; it does not build the index. */
  public CompletionStage<ChangeFeed.Versions> versions(List<Long> mailboxes) {
    return memory
        .versions(mailboxes)
        .thenApply(
            now ->
                new ChangeFeed.Versions(
                    now.account(), mailboxes.stream().map(now.mailboxes()::get).toList()));
  }

  /** How the account stands. */
  public CompletionStage<AccountStates> states() {
    return looks
        .next()
        .thenApplyAsync(
            now ->
                new AccountStates(
                    now.mails().state(),
                    MailboxStateCodec.of(now.mails()).list().state(),
                    now.delivery().state()),
            work);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#emails}. */
  public CompletionStage<EmailList> mails(List<ContentId> ids) {
    return now()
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
    return now()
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
            work);
  }

  private static Map<Long, List<VisibleEmail>> members(
      AccountEmailSnapshot now, Set<Long> threads) {
    Map<Long, List<VisibleEmail>> members = new HashMap<>();
    now.rows()
        .forEach(
            row -> {
              if (threads.contains(row.thread())) {
                now.visible(row)
                    .ifPresent(
                        mail ->
                            members
                                .computeIfAbsent(row.thread(), unmet -> new ArrayList<>())
                                .add(mail));
              }
            });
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
    return now().thenApplyAsync(now -> MailboxStateCodec.of(now).list(), work);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#folderChanges}. */
  public CompletionStage<FolderChanges> folderChanges(String since, int most) {
    return now().thenApplyAsync(now -> MailboxStateCodec.of(now).changesSince(since, most), work);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#changes}. */
  public CompletionStage<EmailChangeList> changes(String since, int most) {
    return since(since).thenApplyAsync(changes -> changes.emailChanges(most), work);
  }

  /** As {@link dev.staffetta.ports.EmailIndex#threadChanges}. */
  public CompletionStage<ThreadChanges> threadChanges(String since, int most) {
    return since(since)
        .thenCompose(
            changes ->
                gone(changes.withoutRow())
                    .thenApplyAsync(gone -> changes.threadChanges(gone, most), work));
  }

  private CompletionStage<Map<ContentId, Long>> gone(List<ContentId> mails) {
    return memory
        .threads(mails)
        .thenApply(
            known -> {
              Map<ContentId, Long> threads = new HashMap<>();
              known.forEach(one -> one.ifPresent(it -> threads.put(it.mail(), it.thread())));
              return threads;
            });
  }

  private CompletionStage<EmailChangesCalculator> since(String text) {
    return CompletableFuture.completedStage(text)
        .thenApply(EmailStateToken::read)
        .thenCompose(since -> since(since, System.nanoTime() + MAILBOX_DELETION_TIMEOUT.toNanos()));
  }

  private CompletionStage<EmailChangesCalculator> since(EmailStateToken since, long deadline) {
    return now()
        .thenCompose(
            now ->
                passages(now, since.since())
                    .thenCompose(
                        passages -> {
                          EmailVisibilityHistory history =
                              new EmailVisibilityHistory(now, since.since(), passages);
                          if (passages.keySet().stream().allMatch(history::isComplete)) {
                            return CompletableFuture.completedStage(
                                new EmailChangesCalculator(now, history, since));
                          }
                          boolean isDeleted =
                              passages.keySet().stream()
                                  .filter(mailbox -> !history.isComplete(mailbox))
                                  .allMatch(mailbox -> !now.mailboxes().containsKey(mailbox));
                          if (!isDeleted || System.nanoTime() - deadline > 0) {
                            throw EmailStateToken.unknownStateRefusal();
                          }
                          return CompletableFuture.supplyAsync(
                                  () -> since(since, deadline),
                                  CompletableFuture.delayedExecutor(
                                      RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS, work))
                              .thenCompose(stage -> stage);
                        }));
  }

  /** Of all mailboxes that do not stand as they did then. */
  private CompletionStage<Map<Long, List<VisibilityChange>>> passages(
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
              memory.visibilityChanges(mailbox, before.modseq()),
              (map, passages) -> {
                map.put(mailbox, upTo(now, mailbox, passages));
                return map;
              });
    }
    return all;
  }

  /** Without what has happened since the mailbox was looked at. */
  private static List<VisibilityChange> upTo(
      AccountEmailSnapshot now, long mailbox, List<VisibilityChange> passages) {
    return now.mailboxes().containsKey(mailbox)
        ? passages.stream()
            .filter(passage -> passage.modseq() <= now.moment().of(mailbox).modseq())
            .toList()
        : passages;
  }

  /** As {@link dev.staffetta.ports.EmailIndex#find}. */
  public CompletionStage<QueryResult> find(EmailSearchQuery query, Window window) {
    return now().thenCompose(now -> inOrder(now, query)).thenApply(all -> all.slice(window));
  }

  private CompletionStage<CachedQueryResult> inOrder(
      AccountEmailSnapshot now, EmailSearchQuery query) {
    CachedQueryResult before = inOrder.get();
    return before.isValidFor(now, query)
        ? CompletableFuture.completedStage(before)
        : finder
            .find(now, query)
            .thenApply(
                found -> {
                  CachedQueryResult all = CachedQueryResult.of(now, query, found);
                  inOrder.set(all);
                  return all;
                });
  }

  /** As {@link dev.staffetta.ports.EmailIndex#findChanges}. */
  public CompletionStage<QueryDelta> findChanges(
      EmailSearchQuery query, String since, Optional<ContentId> upTo, int most) {
    return since(since)
        .thenCompose(
            changes ->
                gone(changes.withoutRow())
                    .thenCompose(
                        gone ->
                            finder
                                .find(
                                    changes.now(),
                                    new EmailSearchQuery(query.filter(), query.orders(), false))
                                .thenApplyAsync(
                                    all ->
                                        new QueryResultChanges(changes, gone, query, all)
                                            .report(upTo, most),
                                    work)));
  }

  /** As {@link dev.staffetta.ports.EmailIndex#threadsOf}. */
  public CompletionStage<List<Long>> threadsOf(List<ContentId> messages) {
    return now()
        .thenApply(
            now ->
                messages.stream()
                    .map(id -> now.rows().find(id).map(EmailRow::thread).orElse(0L))
                    .toList());
  }
}
