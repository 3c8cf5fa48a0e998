package dev.staffetta.imap.sort;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import dev.staffetta.core.memory.MemoryBudget;
import dev.staffetta.core.memory.compact.Allowance;
import dev.staffetta.core.memory.compact.Allowances;
import dev.staffetta.core.model.AccountId;
import dev.staffetta.core.model.MailboxId;
import dev.staffetta.core.model.MailboxView;
import dev.staffetta.core.model.UidSet;
import dev.staffetta.imap.RecentMessages;
import dev.staffetta.imap.search.MessageSearcher;
import dev.staffetta.imap.search.SearchKey;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.ports.ContentStore;
import dev.staffetta.ports.cache.HeaderCache;
import dev.staffetta.ports.memory.MemoryMailSystem;
import dev.staffetta.ports.memory.PortCall;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MessageThreaderTest {
  private final ActorSystem system = ActorSystem.create("threads");
  private final Materializer materializer = Materializer.matFromSystem(system);
  private final MemoryMailSystem mail = new MemoryMailSystem();
  private final AccountId alice = mail.addAccount("alice@example.com", "secret");
  private final MailboxId inbox = MailboxId.inboxOf(alice);
  private final MessageThreader threads =
      new MessageThreader(
          new MessageSearcher(mail.contents(), materializer), mail.contents(), materializer);

  @AfterEach
  void close() {
    system.terminate();
  }

  @Test
  void onlyLargeSortsAndThreadsWaitForATurnAndNoneRunsAfterItsConnectionHasClosed() {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    List<Object> sizes = new ArrayList<>();
    ContentStore queued =
        Reflection.newProxy(
            ContentStore.class,
            (proxy, method, arguments) -> {
              if (!method.getName().equals("admitSearch")) {
                return method.invoke(mail.contents(), arguments);
              }
              sizes.add(arguments[1]);
              return turn.thenCompose(
                  granted -> (CompletionStage<?>) ((Supplier<?>) arguments[2]).get());
            });
    MessageSearcher searcher = new MessageSearcher(queued, materializer);
    Supplier<List<CompletionStage<?>>> sortAndThread =
        () ->
            List.of(
                new MessageSorter(searcher, queued, materializer)
                    .sort(request(), List.of(new SortKey(SortKey.Criterion.SIZE, false))),
                new MessageThreader(searcher, queued, materializer)
                    .thread(request(), ThreadAlgorithm.REFERENCES));
    IntStream.range(0, 1000).forEach(i -> put("Subject: " + i));
    sortAndThread.get().forEach(small -> assertThat(small).succeedsWithin(Duration.ofMinutes(1)));

    put("Subject: one more");
    List<CompletionStage<?>> waiting = sortAndThread.get();
    assertThat(sizes).containsExactly(1001, 1001);

    searcher.close();
    turn.complete(null);
    waiting.forEach(large -> assertThat(large).isCompletedExceptionally());
  }

  /** Messages without any such field are never cached, so they are read between cached ones. */
  @Test
  void cachedAndNewlyReadMessagesGiveTheSameThreadsAsReadingAll() throws Exception {
    HeaderCache cache = new HeaderCache(MemoryBudget.node(), 1 << 20, Duration.ofHours(1), () -> 0);
    AtomicInteger headersRead = new AtomicInteger();
    ContentStore cached = withCache(cache, headersRead);
    ContentStore uncached = withCache(HeaderCache.DISABLED, new AtomicInteger());
    Random random = new Random(108);
    int blank = 0;
    for (int round = 0; round < 3; round++) {
      int expectedReads = blank + 300;
      for (int i = 300 * round; i < 300 * (round + 1); i++) {
        boolean isBlank = random.nextInt(5) == 0;
        blank += isBlank ? 1 : 0;
        put(
            isBlank
                ? "X-Note: " + i
                : "Message-ID: <%d@x>\r\nReferences: <%d@x>\r\nSubject: %d"
                    .formatted(i, random.nextInt(1000), random.nextInt(500)));
      }
      headersRead.set(0);
      for (ThreadAlgorithm algorithm :
          List.of(ThreadAlgorithm.ORDEREDSUBJECT, ThreadAlgorithm.REFERENCES)) {
        assertThat(threaded(cached, algorithm)).isEqualTo(threaded(uncached, algorithm));
      }
      assertThat(headersRead).hasValue(expectedReads);
    }
  }

  private ContentStore withCache(HeaderCache cache, AtomicInteger headersRead) {
    return Reflection.newProxy(
        ContentStore.class,
        (proxy, method, arguments) -> {
          if (method.getName().equals("readSmall")) {
            headersRead.addAndGet(arguments[1] instanceof List<?> ranges ? ranges.size() : 1);
          }
          return method.getName().equals("headerCache")
              ? cache
              : method.invoke(mail.contents(), arguments);
        });
  }

  private String threaded(ContentStore contents, ThreadAlgorithm algorithm) throws Exception {
    MessageThreader threader =
        new MessageThreader(new MessageSearcher(contents, materializer), contents, materializer);
    return text(
        threader.thread(request(), algorithm).toCompletableFuture().get(60, TimeUnit.SECONDS));
  }

  @Test
  void inReplyToIsUsedWhenReferencesIsMissing() throws Exception {
    put("Message-ID: <a@x>");
    put("Message-ID: <b@x>\r\nIn-Reply-To: Your message of Monday <a@x> <c@x>");
    put("Message-ID: <c@x>");
    assertThat(threaded()).isEqualTo("(1 2)(3)");
  }

  @Test
  void repliesToAMissingMessageAreSiblings() throws Exception {
    put("References: <gone@x>");
    put("Message-ID: <other@x>");
    put("References: <gone@x> <gone too@x> <gone-too@x>");
    put("References: <lonely@x>");
    assertThat(threaded()).isEqualTo("((1)(3))(2)(4)");
  }

  @Test
  void messagesThatReferToEachOtherMakeNoLoop() throws Exception {
    put("Message-ID: <a@x>\r\nReferences: <c@x>");
    put("Message-ID: <b@x>\r\nReferences: <a@x>");
    put("Message-ID: <c@x>\r\nReferences: <b@x>");
    put("Message-ID: <d@x>\r\nReferences: <d@x>");
    assertThat(threaded()).isEqualTo("(3 1 2)(4)");
  }

  @Test
  void repliesToADuplicateMessageIdAttachToTheFirstMessage() throws Exception {
    put("Message-ID: <a@x>");
    put("Message-ID: <a@x>");
    put("References: <\"a\"@x>");
    assertThat(threaded()).isEqualTo("(1 3)(2)");
  }

  @Test
  void threadsWithTheSameBaseSubjectAreMerged() throws Exception {
    put("Subject: Re: tea");
    put("Subject: tea");
    put("Subject: Fwd: tea");
    put("Subject: coffee");
    put("Subject: coffee");
    put("Subject: Coffee (fwd)");
    put("Subject: Re:");
    put("Subject: ");
    assertThat(threaded()).isEqualTo("(2 (1)(3))((4)(5)(6))(7)(8)");
  }

  /** The subjects of all messages are in memory at once. */
  @Test
  void onlyTheStartOfALongSubjectIsCompared() throws Exception {
    assertThat(SortableMessage.collationKey("a".repeat(100_000))).hasSizeLessThan(1000);
    put("Subject: " + "tea ".repeat(1000) + "1");
    put("Subject: " + "tea ".repeat(1000) + "2");
    assertThat(threaded()).isEqualTo("((1)(2))");
  }

  @Test
  void siblingsAreSortedByDate() throws Exception {
    put("Message-ID: <a@x>\r\nDate: 4 May 2026 10:00 +0000");
    put("References: <a@x>\r\nDate: 4 May 2026 12:00 +0000");
    put("References: <a@x>\r\nDate: 4 May 2026 12:30 +0100");
    put("Message-ID: <b@x>\r\nDate: 3 May 2026 23:59 +0000");
    assertThat(threaded()).isEqualTo("(4)(1 (3)(2))");
  }

  /** Longer than what is read in one piece, and the last field counts. */
  @Test
  void aLongHeaderIsReadToItsEnd() throws Exception {
    put("Message-ID: <a@x>");
    put("X-Filler: " + "word word\r\n ".repeat(12_000) + "end\r\nReferences: <a@x>");
    assertThat(threaded()).isEqualTo("(1 2)");
  }

  @Test
  void aLongReferencesFieldKeepsItsFirstAndLastIds() {
    String many =
        IntStream.range(0, 5000).mapToObj(i -> "<" + i + "@x>").collect(Collectors.joining());
    assertThat(ReferencesThreader.ids(many))
        .hasSize(100)
        .startsWith("0@x", "4901@x")
        .endsWith("4999@x");
    assertThat(ReferencesThreader.ids("<" + "a".repeat(5000) + "@x>").get(0)).hasSizeLessThan(300);
  }

  /** A sender can reference a hundred other messages in each one. */
  @Test
  void theMemoryForIdsOfMissingMessagesIsLimited() {
    Allowance allowance = Allowances.upTo(1 << 20);
    ReferencesThreader references = new ReferencesThreader(8, allowance);
    add(references, 1, "a@x");
    add(references, 2, "bb@x");
    add(references, 3, "c@x");
    add(references, 4, "c@x");
    add(references, 5, "bb@x");
    ThreadForest forest = new ThreadForest(5, allowance);
    references.finish(forest);
    assertThat(text(forest.byDate(List.of(1, 2, 3, 4, 5)))).isEqualTo("(1)((2)(5))(3)(4)");
  }

  private static void add(ReferencesThreader references, int number, String to) {
    references.add(number, Optional.empty(), List.of(to));
  }

  @Test
  void onlyTheLastOfRepeatedReferencesFieldsCounts() throws Exception {
    put("Message-ID: <a@x>");
    put("Message-ID: <b@x>");
    put("References: <a@x>\r\nReferences: <b@x>");
    assertThat(threaded()).isEqualTo("(1)(2 3)");
  }

  /** Even while it is blocked on a header read. */
  @Test
  void closingCancelsARunningThreadCommand() {
    put("Message-ID: <a@x>");
    mail.faults().silenceNext(PortCall.READ);
    CompletionStage<ThreadList> found = threads.thread(request(), ThreadAlgorithm.REFERENCES);
    await().until(() -> mail.faults().calls(PortCall.READ) == 1);
    threads.close();
    assertThat(found)
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableOfType(ExecutionException.class);
  }

  @Test
  void aThreadMayBeThousandsOfRepliesDeep() throws Exception {
    int size = 20_000;
    for (int i = 1; i <= size; i++) {
      // Each answers the one before, and every other also has a reply that ends there.
      put("Message-ID: <" + i + "@x>\r\nIn-Reply-To: <" + (i - 1 - i % 2) + "@x>");
    }
    assertThat(threaded()).startsWith("(1").endsWith(")".repeat(3)).contains("" + size);
  }

  @Test
  void refsIgnoresSubjectsAndSortsThreadsByTheirNewestMessage() throws Exception {
    put("Message-ID: <a@x>\r\nSubject: Tea");
    put("Message-ID: <b@x>\r\nSubject: Tea");
    put("Message-ID: <c@x>\r\nSubject: Re: Coffee\r\nIn-Reply-To: <a@x>", 7);
    put("Message-ID: <d@x>\r\nSubject: Milk", 3);
    assertThat(threaded(ThreadAlgorithm.REFS)).isEqualTo("(2)(4)(1 3)");
  }

  private void put(String header, long receivedAt) {
    mail.put(
        inbox,
        ByteString.fromString(header + "\r\n\r\nbody"),
        Set.of(),
        Instant.ofEpochSecond(receivedAt));
  }

  private void put(String header) {
    mail.put(inbox, ByteString.fromString(header + "\r\n\r\nbody"), Set.of(), Instant.EPOCH);
  }

  private SearchRequest request() {
    MailboxView view = mail.view(inbox);
    return new SearchRequest(
        alice,
        view.messages(),
        view.messages(),
        RecentMessages.from(1),
        UidSet.EMPTY,
        SearchKey.ALL,
        Instant.EPOCH);
  }

  private String threaded() throws Exception {
    return threaded(ThreadAlgorithm.REFERENCES);
  }

  private String threaded(ThreadAlgorithm algorithm) throws Exception {
    ThreadList conversations =
        threads.thread(request(), algorithm).toCompletableFuture().get(60, TimeUnit.SECONDS);
    return text(conversations);
  }

  static String text(ThreadList conversations) {
    StringBuilder text = new StringBuilder();
    conversations.write(text, 0, conversations.tokenCount(), number -> number);
    return text.toString();
  }
}
