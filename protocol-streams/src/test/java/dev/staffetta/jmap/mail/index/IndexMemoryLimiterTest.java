package dev.staffetta.jmap.mail.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.staffetta.jmap.mail.index.EmailMetadataStore.ThreadAssignment;
import dev.staffetta.jmap.mail.index.EmailMetadataStore.Versions;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
import dev.staffetta.model.UidSet;
import dev.staffetta.model.VisibilityChange;
import dev.staffetta.ports.EmailIndex.EmailList;
import dev.staffetta.ports.memory.MemoryMailSystem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IndexMemoryLimiterTest {
  private final ActorSystem system = ActorSystem.create("index-memory");
  private final MemoryMailSystem mail = new MemoryMailSystem();
  private volatile boolean isDiskFull;

  @AfterEach
  void close() {
    system.terminate();
  }

  /** Stores threads, and counts index rebuilds by their requests for all threads. */
  private final class CountingMemory implements EmailMetadataStore {
    private final Map<ContentId, ThreadAssignment> threads = new TreeMap<>();
    private final AtomicInteger rebuilds = new AtomicInteger();

    @Override
    public CompletionStage<Versions> versions(Collection<Long> mailboxes) {
      return CompletableFuture.completedStage(
          new Versions(1, mailboxes.stream().collect(Collectors.toMap(m -> m, m -> 1L))));
    }

    @Override
    public synchronized CompletionStage<Done> threads(Consumer<ThreadAssignment> known) {
      rebuilds.incrementAndGet();
      threads.values().forEach(known);
      return CompletableFuture.completedStage(Done.getInstance());
    }

    @Override
    public synchronized CompletionStage<List<Optional<ThreadAssignment>>> threads(
        List<ContentId> mails) {
      return CompletableFuture.completedStage(
          mails.stream().map(id -> Optional.ofNullable(threads.get(id))).toList());
    }

    @Override
    public synchronized CompletionStage<Boolean> saveThreads(List<ThreadAssignment> some) {
      if (isDiskFull) {
        return CompletableFuture.completedStage(false);
      }
      some.forEach(one -> threads.put(one.mail(), one));
      return CompletableFuture.completedStage(true);
    }

    @Override
    public CompletionStage<List<VisibilityChange>> visibilityChanges(
        long mailbox, long sinceModseq) {
      return CompletableFuture.completedStage(List.of());
    }
  }

  private record Indexed(AccountEmailIndex index, CountingMemory memory, ContentId id) {
    EmailList ask() throws Exception {
      return index.mails(List.of(id)).toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
  }

  private Indexed index(String name, IndexMemoryLimiter room) {
    AccountId account = mail.addAccount(name + "@example.com", "secret");
    mail.put(
        mail.folder(account, "INBOX"),
        ByteString.fromString("Subject: x\r\n\r\n"),
        Set.of(),
        Instant.EPOCH);
    ContentId id = mail.view(mail.folder(account, "INBOX")).messages().get(1).content();
    Materializer materializer = SystemMaterializer.get(system).materializer();
    CountingMemory memory = new CountingMemory();
    AccountEmailIndex index =
        new AccountEmailIndex(
            account,
            memory,
            new AccountEmailIndex.IndexEnvironment(
                mail.folders(),
                mail.mailboxes(),
                mail.contents(),
                new EmailSearchTextCache(mail.contents(), materializer, 1000),
                room,
                materializer,
                materializer.executionContext()));
    return new Indexed(index, memory, id);
  }

  @Test
  void aRebuiltIndexHasTheSameEmailsWhicheverThreadsWereStored() throws Exception {
    Indexed alice = index("alice", new IndexMemoryLimiter(1_000_000));
    AccountId account = new AccountId("alice@example.com");
    MailboxId inbox = MailboxId.inboxOf(account);
    for (int i = 0; i < 1100; i++) {
      mail.put(account, "References: <" + i % 400 + "@x>\r\n\r\n");
    }
    for (long uid = 1; uid <= 20; uid++) {
      mail.mailboxes()
          .copy(inbox, UidSet.of(uid), mail.folder(account, "Archive"), ContentId.random())
          .toCompletableFuture()
          .join();
    }
    List<ContentId> ids = mail.view(inbox).messages().stream().map(Message::content).toList();
    EmailList before = alice.index().mails(ids).toCompletableFuture().get(30, TimeUnit.SECONDS);

    List.of(0, 7, 500, 1100).forEach(i -> alice.memory().threads.remove(ids.get(i)));
    ContentId expunged = new ContentId(ids.get(9).high(), 0);
    alice.memory().threads.put(expunged, new ThreadAssignment(expunged, 1, List.of()));
    alice.index().evict();

    assertThat(before.mails()).hasSameSizeAs(ids);
    assertThat(alice.index().mails(ids).toCompletableFuture().get(30, TimeUnit.SECONDS))
        .isEqualTo(before);
  }

  @Test
  void whoWasAskedLongestAgoForgetsAndKnowsAgain() throws Exception {
    IndexMemoryLimiter roomForTwo = new IndexMemoryLimiter(25_000);
    List<Indexed> all = new ArrayList<>();
    for (String name : List.of("alice", "bob", "carol")) {
      all.add(index(name, roomForTwo));
    }
    EmailList before = all.get(0).ask();
    all.get(1).ask();
    all.get(0).ask();
    assertThat(all.get(0).memory().rebuilds).hasValue(1);
    all.get(2).ask();
    assertThat(all.get(0).ask()).isEqualTo(before);
    assertThat(all.get(0).memory().rebuilds).hasValue(1);
    all.get(1).ask();
    assertThat(all.get(1).memory().rebuilds).hasValue(2);
  }

  @Test
  void aLargeIndexIsRetainedUntilItIsEvicted() throws Exception {
    IndexMemoryLimiter roomForTwo = new IndexMemoryLimiter(600_000);
    Indexed alice = largeIndex("alice", roomForTwo);
    largeIndex("bob", roomForTwo).index().release();
    Indexed carol = largeIndex("carol", roomForTwo);
    assertThat(alice.index().isWorthRetaining()).isTrue();

    largeIndex("dave", roomForTwo);

    assertThat(alice.index().isWorthRetaining()).isFalse();
    assertThat(carol.index().isWorthRetaining()).isTrue();
  }

  @Test
  void anIndexThatIsNotCountedInFullIsNotRetained() throws Exception {
    assertThat(largeIndex("alice", new IndexMemoryLimiter(400_000)).index().isWorthRetaining())
        .isFalse();
  }

  @Test
  void copiesCountTowardsTheLimit() throws Exception {
    Indexed alice = largeIndex("alice", new IndexMemoryLimiter(600_000));
    AccountId account = new AccountId("alice@example.com");
    mail.mailboxes()
        .copy(
            MailboxId.inboxOf(account),
            UidSet.ofAscending(LongStream.rangeClosed(1, 1001)),
            mail.folder(account, "Archive"),
            ContentId.random())
        .toCompletableFuture()
        .join();
    alice.index().evict();

    alice.ask();

    assertThat(alice.index().isWorthRetaining()).isFalse();
  }

  @Test
  void anIndexWithUnsavedThreadsIsNotRetained() throws Exception {
    isDiskFull = true;

    assertThat(largeIndex("alice", new IndexMemoryLimiter(600_000)).index().isWorthRetaining())
        .isFalse();
  }

  private Indexed largeIndex(String name, IndexMemoryLimiter limiter) throws Exception {
    Indexed indexed = index(name, limiter);
    for (int i = 0; i < 1000; i++) {
      mail.put(new AccountId(name + "@example.com"), "Subject: x\r\n\r\n");
    }
    indexed.ask();
    return indexed;
  }

  @Test
  void anIndexThatHasNoRoomIsNotMadeAnewForEachQuestion() throws Exception {
    Indexed large = index("alice", new IndexMemoryLimiter(10));
    large.ask();
    large.ask();
    assertThat(large.memory().rebuilds).hasValue(1);
  }
}
