package dev.staffetta.store.accountdata;

import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.accountdata.AccountDataStore;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;

/** Implements {@link AccountDataStore} in the store, in the partition of each account. */
public final class StoredAccountNoteStore {
  /** Of those who change the same note at the same moment, all but one try again. */
  private static final int ATTEMPTS = 20;

  private final Store store;
  private final Map<String, Function<AccountId, CompletionStage<Void>>> looks =
      new ConcurrentHashMap<>();

  private final NoteTaskSupervisor standing;

  private StoredAccountNoteStore(Store store) {
    this.store = store;
    this.standing = new NoteTaskSupervisor(store);
  }

  /** Looks after them from now on, until the system ends. */
  public static StoredAccountNoteStore start(ActorSystem<?> system, Store store, Clock clock) {
    StoredAccountNoteStore notes = new StoredAccountNoteStore(store);
    new DueNoteScheduler(store, store.clock().earliest(clock), notes.looks).start(system);
    notes.standing.start(system);
    return notes;
  }

  /** The account is removed: another one of its address has none of this. May be repeated. */
  public static CompletionStage<Done> deleteAll(Store store, AccountId account) {
    WriteBatch.Builder batch = WriteBatch.builder().markFreesSpace();
    for (String name : AccountDataStore.NAMES) {
      batch.delete(StoreKeys.note(account.key(), name));
      batch.delete(StoreKeys.accountWithNote(name, account.key()));
    }
    return store
        .writeAtLeader(store.partitionOf(account.key()), batch.build())
        .thenApply(written -> Done.getInstance());
  }

  /** See {@link AccountDataStore#read}. */
  public CompletionStage<Optional<ByteString>> read(AccountId account, String name) {
    return store
        .getAtLeader(partition(account), List.of(StoreKeys.note(account.key(), name)))
        .thenApply(values -> values.get(0).map(ByteString::fromArrayUnsafe));
  }

  /** See {@link AccountDataStore#change}. */
  public <R> CompletionStage<R> change(
      AccountId account,
      String name,
      Function<Optional<ByteString>, AccountDataStore.Change<R>> change) {
    return CompareAndSet.retry(ATTEMPTS, () -> tryChange(account, name, change));
  }

  private <R> CompletionStage<R> tryChange(
      AccountId account,
      String name,
      Function<Optional<ByteString>, AccountDataStore.Change<R>> change) {
    return read(account, name)
        .thenCompose(
            before -> {
              AccountDataStore.Change<R> wanted = change.apply(before);
              if (wanted.note().equals(before) && wanted.due().isEmpty()) {
                return CompletableFuture.completedStage(wanted.answer());
              }
              return store
                  .writeAtLeader(partition(account), batch(account, name, before, wanted))
                  .thenApply(written -> wanted.answer());
            });
  }

  private WriteBatch batch(
      AccountId account,
      String name,
      Optional<ByteString> before,
      AccountDataStore.Change<?> wanted) {
    byte[] key = StoreKeys.note(account.key(), name);
    WriteBatch.Builder batch =
        WriteBatch.builder().requireUnchanged(key, before.map(ByteString::toArray));
    wanted
        .note()
        .ifPresentOrElse(
            bytes -> batch.put(key, checked(bytes).toArray()), () -> batch.delete(key));
    byte[] there = StoreKeys.accountWithNote(name, account.key());
    if (before.isEmpty() && wanted.note().isPresent()) {
      batch.put(there, new byte[0]);
    } else if (wanted.note().isEmpty()) {
      batch.delete(there);
    }
    // Callers use the wall clock. Were it ahead, their time would stay in the future after its
    // correction.
    wanted
        .due()
        .map(due -> due.minus(clockLead()))
        .ifPresent(due -> batch.put(StoreKeys.dueNote(due, account.key(), name), unique()));
    return batch.build();
  }

  private static byte[] unique() {
    return ByteBuffer.allocate(Long.BYTES).putLong(ThreadLocalRandom.current().nextLong()).array();
  }

  private static ByteString checked(ByteString note) {
    if (note.size() > AccountDataStore.MAX_BYTES) {
      throw new Refusal(Refusal.Code.LIMIT, "too much is remembered already");
    }
    return note;
  }

  /** See {@link AccountDataStore#onDue}. */
  public void whenDue(String name, Function<AccountId, CompletionStage<Void>> look) {
    looks.put(name, look);
  }

  /** See {@link AccountDataStore#clockLead}. */
  public Duration clockLead() {
    return store.clock().lead();
  }

  /** See {@link AccountDataStore#runWhilePresent}. */
  public void whileThere(String name, Function<AccountId, Runnable> begin) {
    standing.whileThere(name, begin);
  }

  private int partition(AccountId account) {
    return store.partitionOf(account.key());
  }
}
