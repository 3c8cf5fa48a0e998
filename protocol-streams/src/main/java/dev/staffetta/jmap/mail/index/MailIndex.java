package dev.staffetta.jmap.mail.index;

import dev.staffetta.jmap.mail.index.MailsState.Moment;
import dev.staffetta.jmap.mail.index.MailsState.Standing;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Contents;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.MailQuery;
import dev.staffetta.ports.MailQuery.Window;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Mails.FolderChanges;
import dev.staffetta.ports.Mails.FolderList;
import dev.staffetta.ports.Mails.Found;
import dev.staffetta.ports.Mails.FoundChanges;
import dev.staffetta.ports.Mails.MailChanges;
import dev.staffetta.ports.Mails.MailList;
import dev.staffetta.ports.Mails.MailThread;
import dev.staffetta.ports.Mails.States;
import dev.staffetta.ports.Mails.ThreadChanges;
import dev.staffetta.ports.Mails.ThreadList;
import dev.staffetta.ports.Passage;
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
import java.util.function.Supplier;
import org.apache.pekko.stream.Materializer;

/**
 * The index of one account's emails, which answers the queries of {@link
 * dev.staffetta.ports.Mails}. Before each answer it checks whether any mailbox has changed and
 * queries only those that have, so it keeps itself current and can be discarded at any time. Uses
 * about 50 bytes per email, and 50 more for its references. Thread-safe.
 */
public final class MailIndex {
  /** A mailbox that was deleted may need so long to let its messages go. */
  private static final Duration LETTING_GO = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final MailMemory memory;
  private final MailFinder finder;
  private final Executor work;
  private final Supplier<Look> newLook;
  private final AtomicReference<Known> last;
  private final Rounds<Known> looks;

  /** What was found last. */
  private final AtomicReference<MailsInOrder> inOrder = new AtomicReference<>(MailsInOrder.NOTHING);

  /** What the last look came to, and who looks next: he knows by what mails find their threads. */
  private record Known(Look look, AccountMails mails, LastDelivery delivery) {}

  /**
   * What an index asks.
   *
   * @param work where it may reckon for some hundredths of a second
   */
  public record Surroundings(
      Folders folders,
      Mailboxes mailboxes,
      Contents contents,
      MailTexts texts,
      IndexMemory room,
      Materializer materializer,
      Executor work) {}

  public MailIndex(AccountId account, MailMemory memory, Surroundings around) {
    this.memory = memory;
    this.work = around.work();
    this.finder =
        new MailFinder(
            account, around.texts(), around.contents(), around.materializer(), around.work());
    this.newLook =
        () ->
            new Look(
                account,
                around.folders(),
                around.mailboxes(),
                memory,
                new Threading(
                    memory, new ThreadReader(account, around.contents(), around.materializer())),
                around.materializer());
    this.last = new AtomicReference<>(nothing());
    this.looks = new Rounds<>(() -> look(around.room()), around.work());
  }

  private Known nothing() {
    return new Known(newLook.get(), AccountMails.NOTHING, LastDelivery.NONE);
  }

  private CompletionStage<Known> look(IndexMemory room) {
    Known known = last.get();
    return known
        .look()
        .since(known.mails())
        .thenApply(
            now -> {
              Known next = new Known(known.look(), now, known.delivery().next(known.mails(), now));
              last.set(next);
              room.used(this, now.rows().size());
              return next;
            });
  }

  /** Gives its memory away; who asks next has it made again. */
  void forget() {
    last.set(nothing());
    inOrder.set(MailsInOrder.NOTHING);
  }

  private CompletionStage<AccountMails> now() {
    return looks.next().thenApply(Known::mails);
  }

  /** How the account stands. */
  public CompletionStage<States> states() {
    return looks
        .next()
        .thenApplyAsync(
            now ->
                new States(
                    now.mails().state(),
                    FolderStates.of(now.mails()).list().state(),
                    now.delivery().state()),
            work);
  }

  /** As {@link dev.staffetta.ports.Mails#mails}. */
  public CompletionStage<MailList> mails(List<ContentId> ids) {
    return now()
        .thenApply(
            now ->
                new MailList(
                    now.state(),
                    ids.stream()
                        .flatMap(id -> now.seen(id).stream())
                        .map(SeenMail::mail)
                        .toList()));
  }

  /** As {@link dev.staffetta.ports.Mails#threads}. */
  public CompletionStage<ThreadList> threads(List<Long> ids) {
    return now()
        .thenApplyAsync(
            now -> {
              Map<Long, List<SeenMail>> members = members(now, new HashSet<>(ids));
              return new ThreadList(
                  now.state(),
                  ids.stream()
                      .filter(members::containsKey)
                      .map(id -> new MailThread(id, oldestFirst(members.get(id))))
                      .toList());
            },
            work);
  }

  private static Map<Long, List<SeenMail>> members(AccountMails now, Set<Long> threads) {
    Map<Long, List<SeenMail>> members = new HashMap<>();
    now.rows()
        .forEach(
            row -> {
              if (threads.contains(row.thread())) {
                now.seen(row)
                    .ifPresent(
                        mail ->
                            members
                                .computeIfAbsent(row.thread(), unmet -> new ArrayList<>())
                                .add(mail));
              }
            });
    return members;
  }

  private static List<ContentId> oldestFirst(List<SeenMail> mails) {
    return mails.stream()
        .sorted(
            Comparator.<SeenMail, java.time.Instant>comparing(m -> m.message().internalDate())
                .thenComparing(mail -> mail.row().id()))
        .map(mail -> mail.row().id())
        .toList();
  }

  /** As {@link dev.staffetta.ports.Mails#folders}. */
  public CompletionStage<FolderList> folders() {
    return now().thenApplyAsync(now -> FolderStates.of(now).list(), work);
  }

  /** As {@link dev.staffetta.ports.Mails#folderChanges}. */
  public CompletionStage<FolderChanges> folderChanges(String since, int most) {
    return now().thenApplyAsync(now -> FolderStates.of(now).changesSince(since, most), work);
  }

  /** As {@link dev.staffetta.ports.Mails#changes}. */
  public CompletionStage<MailChanges> changes(String since, int most) {
    return since(since).thenApplyAsync(changes -> changes.mails(most), work);
  }

  /** As {@link dev.staffetta.ports.Mails#threadChanges}. */
  public CompletionStage<ThreadChanges> threadChanges(String since, int most) {
    return since(since)
        .thenCompose(
            changes ->
                gone(changes.withoutRow())
                    .thenApplyAsync(gone -> changes.threads(gone, most), work));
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

  private CompletionStage<ChangesSince> since(String text) {
    return CompletableFuture.completedStage(text)
        .thenApply(MailsState::read)
        .thenCompose(since -> since(since, System.nanoTime() + LETTING_GO.toNanos()));
  }

  private CompletionStage<ChangesSince> since(MailsState since, long deadline) {
    return now()
        .thenCompose(
            now ->
                passages(now, since.since())
                    .thenCompose(
                        passages -> {
                          History history = new History(now, since.since(), passages);
                          if (passages.keySet().stream().allMatch(history::isWhole)) {
                            return CompletableFuture.completedStage(
                                new ChangesSince(now, history, since));
                          }
                          boolean isDeleted =
                              passages.keySet().stream()
                                  .filter(mailbox -> !history.isWhole(mailbox))
                                  .allMatch(mailbox -> !now.mailboxes().containsKey(mailbox));
                          if (!isDeleted || System.nanoTime() - deadline > 0) {
                            throw MailsState.unknown();
                          }
                          return CompletableFuture.supplyAsync(
                                  () -> since(since, deadline),
                                  CompletableFuture.delayedExecutor(
                                      PAUSE.toMillis(), TimeUnit.MILLISECONDS, work))
                              .thenCompose(stage -> stage);
                        }));
  }

  /** Of all mailboxes that do not stand as they did then. */
  private CompletionStage<Map<Long, List<Passage>>> passages(AccountMails now, Moment then) {
    if (then.incarnation() != now.moment().incarnation()) {
      throw MailsState.unknown();
    }
    Set<Long> changed = new TreeSet<>(then.mailboxes().keySet());
    changed.addAll(now.moment().mailboxes().keySet());
    changed.removeIf(mailbox -> then.of(mailbox).equals(now.moment().of(mailbox)));
    CompletionStage<Map<Long, List<Passage>>> all =
        CompletableFuture.completedStage(new HashMap<>());
    for (long mailbox : changed) {
      Standing before = then.of(mailbox);
      if (now.mailboxes().containsKey(mailbox)
          && before.modseq() > now.moment().of(mailbox).modseq()) {
        throw MailsState.unknown();
      }
      all =
          all.thenCombine(
              memory.passages(mailbox, before.modseq()),
              (map, passages) -> {
                map.put(mailbox, upTo(now, mailbox, passages));
                return map;
              });
    }
    return all;
  }

  /** Without what has happened since the mailbox was looked at. */
  private static List<Passage> upTo(AccountMails now, long mailbox, List<Passage> passages) {
    return now.mailboxes().containsKey(mailbox)
        ? passages.stream()
            .filter(passage -> passage.modseq() <= now.moment().of(mailbox).modseq())
            .toList()
        : passages;
  }

  /** As {@link dev.staffetta.ports.Mails#find}. */
  public CompletionStage<Found> find(MailQuery query, Window window) {
    return now().thenCompose(now -> inOrder(now, query)).thenApply(all -> all.part(window));
  }

  private CompletionStage<MailsInOrder> inOrder(AccountMails now, MailQuery query) {
    MailsInOrder before = inOrder.get();
    return before.answers(now, query)
        ? CompletableFuture.completedStage(before)
        : finder
            .find(now, query)
            .thenApply(
                found -> {
                  MailsInOrder all = MailsInOrder.of(now, query, found);
                  inOrder.set(all);
                  return all;
                });
  }

  /** As {@link dev.staffetta.ports.Mails#findChanges}. */
  public CompletionStage<FoundChanges> findChanges(
      MailQuery query, String since, Optional<ContentId> upTo, int most) {
    return since(since)
        .thenCompose(
            changes ->
                gone(changes.withoutRow())
                    .thenCompose(
                        gone ->
                            finder
                                .find(
                                    changes.now(),
                                    new MailQuery(query.filter(), query.orders(), false))
                                .thenApplyAsync(
                                    all ->
                                        new ListChanges(changes, gone, query, all).told(upTo, most),
                                    work)));
  }

  /** As {@link dev.staffetta.ports.Mails#threadsOf}. */
  public CompletionStage<List<Long>> threadsOf(List<ContentId> messages) {
    return now()
        .thenApply(
            now ->
                messages.stream()
                    .map(id -> now.rows().find(id).map(MailRow::thread).orElse(0L))
                    .toList());
  }
}
