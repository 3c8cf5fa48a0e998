package dev.staffetta.jmap.contact;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Iterables;
import dev.staffetta.async.Stages;
import dev.staffetta.memory.BudgetedCache;
import dev.staffetta.memory.MemoryBudget;
import dev.staffetta.memory.MemoryUse;
import dev.staffetta.memory.Reservation;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.groupware.CollectionChanges;
import dev.staffetta.ports.groupware.CollectionId;
import dev.staffetta.ports.groupware.CollectionInfo;
import dev.staffetta.ports.groupware.Groupware;
import dev.staffetta.ports.groupware.GroupwareLimits;
import dev.staffetta.ports.groupware.ObjectInfo;
import dev.staffetta.ports.groupware.Selection;
import dev.staffetta.ports.groupware.StaleTokenException;
import dev.staffetta.ports.groupware.SyncToken;
import dev.staffetta.vcard.ContactSummary;
import dev.staffetta.vcard.GroupMembers;
import dev.staffetta.vcard.VCard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The rows of recently searched address books. An entry is checked against its address book's sync
 * token at every use, and brought up to date from the changes since. Thread-safe.
 */
final class ContactRowCache {
  private static final long MAX_BYTES = MemoryBudget.node().accountLimitInBytes();
  private static final int ENTRY_OVERHEAD_BYTES = 1024;
  private static final Map<Groupware, ContactRowCache> BY_NODE =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** Rows in the order of their names. */
  private record Entry(SyncToken token, List<ContactRow> rows, long sizeInBytes) {}

  private record Key(CollectionId book, long epoch) {}

  private final BudgetedCache<Key, Entry> entries =
      new BudgetedCache<>(MemoryBudget.node(), MemoryUse.CONTACTS, MAX_BYTES);

  /**
   * The last update in line for each address book, so that one keystroke after another loads it
   * once.
   */
  private final Map<Key, CompletableFuture<Void>> updates = new ConcurrentHashMap<>();

  private ContactRowCache() {}

  /** The rows of all address books that the user sees, at least as new as the account's state. */
  static CompletionStage<List<ContactRow>> rowsOf(ContactAccount account) {
    ContactRowCache cache =
        BY_NODE.computeIfAbsent(account.groupware(), unused -> new ContactRowCache());
    List<ContactRow> rows = new ArrayList<>();
    AtomicLong size = new AtomicLong();
    return Stages.each(
            Iterables.filter(
                account.books(), book -> book.isDirectory() || book.info().objectCount() > 0),
            book ->
                cache
                    .current(account, book.info())
                    .thenAccept(
                        entry -> {
                          checkSize(size.addAndGet(entry.sizeInBytes()));
                          rows.addAll(entry.rows());
                        }))
        .thenApply(done -> rows);
  }

  private CompletionStage<Entry> current(ContactAccount account, CollectionInfo book) {
    Key key = new Key(book.id(), book.token().epoch());
    CompletableFuture<Void> turn = new CompletableFuture<>();
    return Objects.<CompletionStage<Void>>requireNonNullElse(updates.put(key, turn), Stages.done())
        .thenComposeAsync(
            done -> {
              Optional<Entry> known = entries.get(key);
              return known.isPresent() && known.get().token().equals(book.token())
                  ? completedFuture(known.get())
                  : update(account, book.id(), known)
                      .exceptionallyCompose(
                          failure ->
                              StaleTokenException.isCauseOf(failure)
                                  ? update(account, book.id(), Optional.empty())
                                  : CompletableFuture.failedStage(failure));
            },
            ContactAccount.WORKERS)
        .whenComplete(
            (entry, failure) -> {
              if (failure == null) {
                entries.put(key, entry, ENTRY_OVERHEAD_BYTES + entry.sizeInBytes());
              }
              updates.remove(key, turn);
              turn.complete(null);
            });
  }

  private static CompletionStage<Entry> update(
      ContactAccount account, CollectionId book, Optional<Entry> known) {
    return MemoryBudget.node()
        .run(
            MemoryUse.CONTACTS,
            account.user().key(),
            0,
            memory -> new Update(account, book, known, memory).run());
  }

  private static void checkSize(long bytes) {
    if (bytes > MAX_BYTES) {
      throw new Refusal(
          Refusal.Code.LIMIT, "these contacts are too large to search with this server's heap");
    }
  }

  /** Follows the changes of one address book. Used by one step at a time. */
  private static final class Update {
    private final ContactAccount account;
    private final CollectionId book;
    private final Reservation memory;
    private final Map<String, ContactRow> byName = new LinkedHashMap<>();
    private Optional<SyncToken> token;
    private long sizeInBytes;

    Update(ContactAccount account, CollectionId book, Optional<Entry> known, Reservation memory) {
      this.memory = memory;
      this.account = account;
      this.book = book;
      this.token = known.map(Entry::token);
      known.ifPresent(entry -> entry.rows().forEach(this::keep));
    }

    CompletionStage<Entry> run() {
      return Stages.repeat(
              true,
              more ->
                  account
                      .groupware()
                      .changes(account.user(), book, token, GroupwareLimits.SLICE_OBJECTS)
                      .thenComposeAsync(
                          changes ->
                              apply(changes)
                                  .thenApply(
                                      done ->
                                          Optional.of(true).filter(unused -> changes.hasMore())),
                          ContactAccount.WORKERS))
          .thenApply(
              done ->
                  new Entry(
                      token.orElseThrow(),
                      byName.values().stream().sorted(ContactRow.BY_NAME).toList(),
                      sizeInBytes));
    }

    private CompletionStage<Void> apply(CollectionChanges changes) {
      token = Optional.of(changes.token());
      changes.removedNames().forEach(this::remove);
      List<String> toRead = new ArrayList<>();
      for (ObjectInfo info : changes.changed()) {
        ContactSummary summary = ContactSummary.decode(info.index().summary());
        add(ContactRow.of(info, summary, List.of()));
        if (!summary.isComplete() || summary.kind().equals("group")) {
          toRead.add(info.name());
        }
      }
      return toRead.isEmpty()
          ? Stages.done()
          : account.readEach(
              new Selection.Named(book.number(), toRead),
              stored -> {
                VCard card = ContactCards.parse(stored);
                add(
                    ContactRow.of(
                        stored.info(), ContactSummary.of(card), new GroupMembers(card).uids()));
              });
    }

    private void add(ContactRow row) {
      long before = sizeInBytes;
      keep(row);
      memory.grow(Math.max(0, sizeInBytes - before));
    }

    private void keep(ContactRow row) {
      remove(row.name());
      byName.put(row.name(), row);
      sizeInBytes += row.sizeInBytes();
      checkSize(sizeInBytes);
    }

    private void remove(String name) {
      ContactRow row = byName.remove(name);
      sizeInBytes -= row == null ? 0 : row.sizeInBytes();
    }
  }
}
