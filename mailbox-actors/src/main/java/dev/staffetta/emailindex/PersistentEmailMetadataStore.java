package dev.staffetta.emailindex;

import dev.staffetta.account.Account;
import dev.staffetta.jmap.mail.index.EmailMetadataStore;
import dev.staffetta.journal.StoreJournal;
import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.mailbox.VisibilityChangeLog;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.VisibilityChange;
import dev.staffetta.store.Store;
import dev.staffetta.store.api.DiskState;
import dev.staffetta.store.keys.KeyValueScan;
import dev.staffetta.store.keys.ReplicaReader;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;

/**
 * The stored data behind an account's Email index, accessed on the leader of the account's
 * partition.
 */
record PersistentEmailMetadataStore(Store store, AccountId account) implements EmailMetadataStore {
  /** The number of thread assignments per write, at some 100 bytes each. */
  private static final int WRITE_BATCH_SIZE = 2000;

  private int partition() {
    return store.partitionOf(account.key());
  }

  /** The versions are journal sequence numbers, since every change writes an event. */
  @Override
  public CompletionStage<Versions> versions(Collection<Long> mailboxes) {
    List<Long> numbers = List.copyOf(mailboxes);
    return store
        .barrier(partition())
        .thenCompose(passed -> store.read(partition(), reader -> versions(reader, numbers)));
  }

  private Versions versions(ReplicaReader reader, List<Long> numbers) {
    Map<Long, Long> versions = new HashMap<>();
    for (long number : numbers) {
      versions.put(
          number,
          StoreJournal.highestSequenceNumber(
              reader, ShardedMailboxes.TYPE.name() + "|" + new MailboxId(account, number)));
    }
    return new Versions(
        StoreJournal.highestSequenceNumber(reader, Account.TYPE.name() + "|" + account.key()),
        versions);
  }

  @Override
  public CompletionStage<Done> threads(Consumer<ThreadAssignment> consumer) {
    return store.read(
        partition(),
        reader -> {
          try (KeyValueScan scan = reader.scan(StoreKeys.threads(account.key()))) {
            scan.forEachRemaining(
                pair ->
                    consumer.accept(decodeAssignment(StoreKeys.idAtEnd(pair.key()), pair.value())));
          }
          return Done.getInstance();
        });
  }

  @Override
  public CompletionStage<List<Optional<ThreadAssignment>>> threads(List<ContentId> emails) {
    return emails.isEmpty()
        ? CompletableFuture.completedStage(List.of())
        : store.read(
            partition(),
            reader ->
                emails.stream()
                    .map(
                        email ->
                            reader
                                .get(StoreKeys.thread(account.key(), email))
                                .map(value -> decodeAssignment(email, value)))
                    .toList());
  }

  /** Decodes an assignment: the thread id, then the links, 8 bytes each. */
  private static ThreadAssignment decodeAssignment(ContentId email, byte[] value) {
    ByteBuffer numbers = ByteBuffer.wrap(value);
    long thread = numbers.getLong();
    List<Long> links = new ArrayList<>();
    while (numbers.remaining() >= Long.BYTES) {
      links.add(numbers.getLong());
    }
    return new ThreadAssignment(email, thread, links);
  }

  @Override
  public CompletionStage<Boolean> saveThreads(List<ThreadAssignment> threads) {
    if (threads.isEmpty() || store.diskState() != DiskState.ROOMY) {
      // Mail must be readable on a full disk too. Unsaved assignments are computed again, usually
      // with the same result.
      return CompletableFuture.completedStage(threads.isEmpty());
    }
    List<ThreadAssignment> firstBatch =
        threads.subList(0, Math.min(WRITE_BATCH_SIZE, threads.size()));
    WriteBatch.Builder batch = WriteBatch.builder();
    for (ThreadAssignment assignment : firstBatch) {
      ByteBuffer value = ByteBuffer.allocate(Long.BYTES * (1 + assignment.links().size()));
      value.putLong(assignment.thread());
      assignment.links().forEach(value::putLong);
      batch.put(StoreKeys.thread(account.key(), assignment.mail()), value.array());
    }
    return store
        .write(partition(), batch.build())
        .thenCompose(done -> saveThreads(threads.subList(firstBatch.size(), threads.size())));
  }

  @Override
  public CompletionStage<List<VisibilityChange>> visibilityChanges(long mailbox, long sinceModseq) {
    return store.read(
        partition(),
        reader -> VisibilityChangeLog.after(reader, new MailboxId(account, mailbox), sinceModseq));
  }
}
