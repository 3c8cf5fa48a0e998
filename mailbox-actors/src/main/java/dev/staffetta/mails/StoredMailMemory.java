package dev.staffetta.mails;

import dev.staffetta.account.Account;
import dev.staffetta.jmap.mail.index.MailMemory;
import dev.staffetta.journal.StoreJournal;
import dev.staffetta.mailbox.ShardedMailboxes;
import dev.staffetta.mailbox.StoredPassages;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.Passage;
import dev.staffetta.store.DiskState;
import dev.staffetta.store.Store;
import dev.staffetta.store.keys.Keys;
import dev.staffetta.store.keys.Reader;
import dev.staffetta.store.keys.Scan;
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
record StoredMailMemory(Store store, AccountId account) implements MailMemory {
  /** Threads in one write: some 100 bytes each. */
  private static final int WRITTEN_AT_ONCE = 2000;

  private int partition() {
    return store.partitionOf(account.address());
  }

  /** Numbers of events: whatever is changed writes one. */
  @Override
  public CompletionStage<Versions> versions(Collection<Long> mailboxes) {
    List<Long> numbers = List.copyOf(mailboxes);
    return store
        .barrier(partition())
        .thenCompose(passed -> store.read(partition(), reader -> versions(reader, numbers)));
  }

  private Versions versions(Reader reader, List<Long> numbers) {
    Map<Long, Long> versions = new HashMap<>();
    for (long number : numbers) {
      versions.put(
          number,
          StoreJournal.highest(
              reader, ShardedMailboxes.TYPE.name() + "|" + new MailboxId(account, number)));
    }
    return new Versions(
        StoreJournal.highest(reader, Account.TYPE.name() + "|" + account), versions);
  }

  @Override
  public CompletionStage<Done> threads(Consumer<Threaded> known) {
    return store.read(
        partition(),
        reader -> {
          try (Scan scan = reader.scan(Keys.threads(account.address()))) {
            scan.forEachRemaining(
                pair -> known.accept(threaded(Keys.threadedMail(pair.key()), pair.value())));
          }
          return Done.getInstance();
        });
  }

  @Override
  public CompletionStage<List<Optional<Threaded>>> threads(List<ContentId> mails) {
    return mails.isEmpty()
        ? CompletableFuture.completedStage(List.of())
        : store.read(
            partition(),
            reader ->
                mails.stream()
                    .map(
                        mail ->
                            reader
                                .get(Keys.thread(account.address(), mail))
                                .map(value -> threaded(mail, value)))
                    .toList());
  }

  /** The thread, then the links, 8 bytes each. */
  private static Threaded threaded(ContentId mail, byte[] value) {
    ByteBuffer numbers = ByteBuffer.wrap(value);
    long thread = numbers.getLong();
    List<Long> links = new ArrayList<>();
    while (numbers.remaining() >= Long.BYTES) {
      links.add(numbers.getLong());
    }
    return new Threaded(mail, thread, links);
  }

  @Override
  public CompletionStage<Done> remember(List<Threaded> threads) {
    if (threads.isEmpty() || store.diskState() != DiskState.ROOMY) {
      // Mail is read on a full disk too. What was not kept is found again, mostly the same.
      return CompletableFuture.completedStage(Done.getInstance());
    }
    List<Threaded> now = threads.subList(0, Math.min(WRITTEN_AT_ONCE, threads.size()));
    WriteBatch.Builder batch = WriteBatch.builder();
    for (Threaded one : now) {
      ByteBuffer value = ByteBuffer.allocate(Long.BYTES * (1 + one.links().size()));
      value.putLong(one.thread());
      one.links().forEach(value::putLong);
      batch.put(Keys.thread(account.address(), one.mail()), value.array());
    }
    return store
        .write(partition(), batch.build())
        .thenCompose(done -> remember(threads.subList(now.size(), threads.size())));
  }

  @Override
  public CompletionStage<List<Passage>> passages(long mailbox, long sinceModseq) {
    return store.read(
        partition(),
        reader -> StoredPassages.after(reader, new MailboxId(account, mailbox), sinceModseq));
  }
}
