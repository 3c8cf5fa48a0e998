package dev.staffetta.standby.rescue;

import static dev.staffetta.backup.source.Blocking.await;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import dev.staffetta.backup.format.Repository;
import dev.staffetta.backup.storage.ObjectStorage;
import dev.staffetta.backup.worker.NodeDestination;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.MailAddress;
import dev.staffetta.model.Refusal;
import dev.staffetta.standby.proto.RescuedItem;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.KeyRange;
import dev.staffetta.store.table.RowRange;
import dev.staffetta.store.table.Tables;
import dev.staffetta.store.table.Transaction;
import dev.staffetta.system.MailSystem;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists, reads, imports and discards the rescued mail that was kept. Thread-safe. */
public final class KeptMail implements AutoCloseable {
  private static final Pattern ID = Pattern.compile("(\\d{1,18})-([0-9a-f]{32})");

  private final Store store;
  private final MailSystem mail;
  private final Tables tables;
  private final NodeDestination destination;
  private final Executor blocking;

  /** Open from its first use, since a download outlasts the call. Guarded by this. */
  private Optional<ObjectStorage> storage = Optional.empty();

  public KeptMail(Store store, MailSystem mail, NodeDestination destination, Executor blocking) {
    this.store = store;
    this.mail = mail;
    this.tables = new Tables(store);
    this.destination = destination;
    this.blocking = blocking;
  }

  /** The items whose ids follow one; an empty id for the first. */
  public CompletionStage<List<KeptItem>> list(String afterId, int limit) {
    RowRange<String, KeptItem> all = RescueTables.KEPT.startingWith("");
    return tables.values(
        RescueTables.KEPT.within(all.keys().after(RescueTables.KEPT.encode(afterId))), limit);
  }

  /**
   * The changes of a rescue that were not merged, beginning with those that matter for security.
   *
   * @param term empty for the last rescue
   * @param after a {@link #cursorOf}; empty for the first
   */
  public CompletionStage<List<UnmergedChange>> changes(
      Optional<Long> term, String after, int limit) {
    return tables
        .values(RescueTables.ALL_REPORTS, 1)
        .thenApply(
            last -> term.or(() -> last.stream().map(RescueReport::term).findAny()).orElse(0L))
        .thenCompose(
            found -> {
              KeyRange all =
                  RescueTables.CHANGES.startingWith(new RescueTables.Key(found, "")).keys();
              byte[] last = RescueTables.CHANGES.encode(new RescueTables.Key(found, after));
              return tables.values(RescueTables.CHANGES.within(all.after(last)), limit);
            });
  }

  public static String cursorOf(UnmergedChange change) {
    return RescueTables.nameOf(change);
  }

  /** A message, or the files of contacts or events one after the other. The iterator blocks. */
  public CompletionStage<Iterator<byte[]>> bytes(String id) {
    return withItem(
        id,
        (objects, item) ->
            item.getKind() == RescuedItem.Kind.COLLECTION
                ? Iterators.transform(
                    new ItemImporter(store, mail, objects::bytes)
                        .pageOf(item)
                        .getBodiesList()
                        .iterator(),
                    ByteString::toByteArray)
                : objects.bytes(item));
  }

  /**
   * Imports an item, and deletes it.
   *
   * @param target the account that gets it instead of its own; not for outbound mail
   */
  public CompletionStage<Void> retry(String id, Optional<MailAddress> target) {
    return withItem(
            id,
            (objects, item) -> {
              if (target.isPresent() && ItemImporter.isOutgoing(item)) {
                throw new Refusal(Refusal.Code.CANNOT, "outbound mail cannot go into an account");
              }
              Optional<AccountId> account =
                  target.map(address -> await(mail.directory().requireAccount(address)));
              return new ItemImporter(store, mail, objects::bytes).importAsAsked(item, account);
            })
        .thenCompose(outcome -> remove(id, outcome));
  }

  public CompletionStage<Void> discard(String id) {
    return remove(id, ItemImporter.Outcome.NOTHING);
  }

  @Override
  public synchronized void close() {
    storage.ifPresent(ObjectStorage::close);
  }

  private synchronized Repository repository() {
    storage = storage.or(() -> Optional.of(destination.open()));
    return Repository.open(storage.get(), destination.secret());
  }

  /** The object goes first, so that a crash leaves no mail that no list shows. */
  private CompletionStage<Void> remove(String id, ItemImporter.Outcome outcome) {
    Matcher parts = parse(id);
    long term = Long.parseLong(parts.group(1));
    return CompletableFuture.runAsync(
            () -> {
              RescueObjects objects = new RescueObjects(repository(), term);
              objects.kept(parts.group(2)).ifPresent(objects::deleteKept);
            },
            blocking)
        .thenCompose(deleted -> Tables.retry(() -> uncount(id, term, outcome)));
  }

  private CompletionStage<Void> uncount(String id, long term, ItemImporter.Outcome outcome) {
    return tables
        .read(RescueTables.KEPT, id)
        .thenCombine(
            tables.read(RescueTables.REPORTS, term),
            (kept, report) -> {
              if (!kept.exists()) {
                throw noSuchItem(id);
              }
              return tables
                  .transaction()
                  .delete(kept)
                  .replace(report, report.value().orElseThrow().plus(outcome, -1, 0));
            })
        .thenCompose(Transaction::commit);
  }

  private <T> CompletionStage<T> withItem(
      String id, BiFunction<RescueObjects, RescuedItem, T> action) {
    Matcher parts = parse(id);
    return CompletableFuture.supplyAsync(
        () -> {
          RescueObjects objects = new RescueObjects(repository(), Long.parseLong(parts.group(1)));
          return action.apply(
              objects, objects.kept(parts.group(2)).orElseThrow(() -> noSuchItem(id)));
        },
        blocking);
  }

  private static Matcher parse(String id) {
    Matcher parts = ID.matcher(id);
    if (!parts.matches()) {
      throw noSuchItem(id);
    }
    return parts;
  }

  private static Refusal noSuchItem(String id) {
    return new Refusal(
        Refusal.Code.NONEXISTENT,
        "there is no rescued item " + id + "; see 'staffetta standby rescued list'");
  }
}
