package dev.staffetta.fulltext;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.staffetta.mailbox.ReplicaMailboxReader;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.TextIndex;
import dev.staffetta.ports.accountdata.AccountDataTypes;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link TextIndex} of the replicas on this node; it knows nothing of other partitions. The
 * first search in an account is recorded in the store, and every node with a replica then starts to
 * index that account.
 */
public final class ReplicaTextIndex implements TextIndex, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ReplicaTextIndex.class);

  private static final int MIN_READERS = 2;

  private final Store store;
  private final IndexBlockStore files;
  private final IndexingScheduler rounds;

  /** Its own: who waits for a slow disk here must not keep mail that comes from being written. */
  private final ExecutorService readers;

  /** Accounts that have their note, as far as it was seen lately. */
  private final Cache<AccountId, Boolean> noted =
      CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).maximumSize(10_000).build();

  private ReplicaTextIndex(Store store, IndexBlockStore files, IndexingScheduler rounds) {
    this.store = store;
    this.files = files;
    this.rounds = rounds;
    this.readers =
        Executors.newFixedThreadPool(
            Math.max(MIN_READERS, Runtime.getRuntime().availableProcessors()),
            new ThreadFactoryBuilder().setNameFormat("mail-texts-%d").setDaemon(true).build());
  }

  /**
   * Starts to write down texts, until it is closed.
   *
   * @param directory of its own; may be emptied at any time
   */
  public static ReplicaTextIndex start(
      Store store, ReplicaMailboxReader mailboxes, ContentStore contents, Path directory) {
    IndexBlockStore files =
        new IndexBlockStore(directory, key -> store.partitionOf(key) % store.initialPartitions());
    IndexingScheduler rounds =
        new IndexingScheduler(store, mailboxes, files, new MessageIndexer(contents));
    rounds.start();
    return new ReplicaTextIndex(store, files, rounds);
  }

  @Override
  public void warmUp(AccountId account) {
    if (noted.getIfPresent(account) != null) {
      return;
    }
    noted.put(account, true);
    int partition = store.partitionOf(account.key());
    byte[] key = StoreKeys.accountWithNote(AccountDataTypes.SEARCH.name(), account.key());
    CompletionStage<Optional<byte[]>> note =
        store.hasReplica(partition)
            ? store.read(partition, reader -> reader.get(key))
            : store.getAtLeader(partition, List.of(key)).thenApply(values -> values.get(0));
    note.thenCompose(
            there ->
                there.isPresent()
                    ? CompletableFuture.completedStage(null)
                    : store
                        .writeAtLeader(
                            partition, WriteBatch.builder().put(key, new byte[0]).build())
                        .thenRun(rounds::wakeUp))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                log.debug("Cannot record that {} was searched, will retry", account, failure);
              }
            });
  }

  @Override
  public CompletionStage<List<IndexMatches>> find(AccountId account, List<SearchTerm> texts) {
    if (!texts.isEmpty()) {
      warmUp(account);
    }
    return findIfIndexed(account, texts);
  }

  @Override
  public CompletionStage<List<IndexMatches>> findIfIndexed(
      AccountId account, List<SearchTerm> texts) {
    return texts.isEmpty()
        ? TextIndex.EMPTY.find(account, texts)
        : ask(account, here -> here.find(texts), () -> TextIndex.EMPTY.find(account, texts));
  }

  @Override
  public CompletionStage<List<Optional<SortFields>>> sortFields(
      AccountId account, List<ContentId> mails) {
    warmUp(account);
    return ask(
        account, here -> here.headings(mails), () -> TextIndex.EMPTY.sortFields(account, mails));
  }

  private <T> CompletionStage<T> ask(
      AccountId account,
      Function<AccountSearchIndex, T> question,
      Supplier<CompletionStage<T>> otherwise) {
    if (!store.hasReplica(store.partitionOf(account.key()))) {
      return otherwise.get();
    }
    try {
      return CompletableFuture.supplyAsync(
              () -> question.apply(new AccountSearchIndex(files, account)), readers)
          .exceptionallyCompose(
              failure -> {
                files
                    .errorLogger()
                    .report(
                        "Searching the messages of "
                            + account
                            + " directly: their index cannot be read",
                        failure);
                return otherwise.get();
              });
    } catch (RejectedExecutionException e) {
      return otherwise.get(); // The node is stopping.
    }
  }

  /** Looks now whether there is something to write down. */
  void wakeUp() {
    rounds.wakeUp();
  }

  /** Stops behind what is under way. To be called before the store is closed. */
  @Override
  public void close() {
    readers.shutdown();
    rounds.close();
  }
}
