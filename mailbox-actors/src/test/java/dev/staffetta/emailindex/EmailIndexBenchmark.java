package dev.staffetta.emailindex;

import static dev.staffetta.system.RunningMailSystem.await;

import com.sun.management.OperatingSystemMXBean;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.EmailQueryFilter;
import dev.staffetta.model.EmailQueryFilter.HasText;
import dev.staffetta.model.EmailQueryFilter.TextLocation;
import dev.staffetta.model.EmailSearchQuery;
import dev.staffetta.model.EmailSearchQuery.Order;
import dev.staffetta.model.EmailSearchQuery.SortProperty;
import dev.staffetta.model.EmailSearchQuery.Window;
import dev.staffetta.model.MailboxId;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.ports.SpooledMessage;
import dev.staffetta.system.RunningMailSystem;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Prints query latency in a large account. Not a test: run {@code main} with a directory and an
 * optional message count (default 100,000). Reuse the directory to skip filling it.
 */
final class EmailIndexBenchmark {
  private static final int FOLDERS = 10;
  private static final int AT_ONCE = 128;
  private static final int WORDS = 5_000;

  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  /** Maximum repetitions of a query. */
  private static final int MAX = 10;

  private static final long TIMEOUT = 5_000;

  /** Number of messages sampled. */
  private static final int SAMPLE = 64;

  private static final Duration LOOK = Duration.ofMillis(200);
  private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

  private final AccountId account = new AccountId("alice@example.com");
  private final Random random = new Random(1);
  private final RunningMailSystem running;

  private EmailIndexBenchmark(RunningMailSystem running) {
    this.running = running;
  }

  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    int mails = args.length > 1 ? Integer.parseInt(args[1]) : 100_000;
    boolean isFilled = directory.resolve("store").toFile().exists();
    if (!isFilled) {
      try (RunningMailSystem running = new RunningMailSystem(directory)) {
        new EmailIndexBenchmark(running).fill(mails);
      }
    }
    for (int start = 0; start < 2; start++) {
      try (RunningMailSystem running = new RunningMailSystem(directory)) {
        print("--- after a start of the node");
        new EmailIndexBenchmark(running).ask();
      }
    }
  }

  private void fill(int mails) throws InterruptedException {
    running.account(account.address());
    List<MailboxId> folders = new ArrayList<>();
    for (int i = 0; i < FOLDERS; i++) {
      folders.add(await(running.mail().folders().create(account, "Folder" + i, Optional.empty())));
    }
    long start = System.nanoTime();
    Semaphore free = new Semaphore(AT_ONCE);
    for (int i = 0; i < mails; i++) {
      free.acquire();
      SpooledMessage message = running.message(text(i));
      running
          .mail()
          .mailboxes()
          .append(
              folders.get(random.nextInt(FOLDERS)),
              message,
              random.nextInt(5) == 0 ? Set.of() : Set.of("\\Seen"),
              START.plusSeconds(i * 600L))
          .whenComplete(
              (done, failure) -> {
                message.release();
                free.release();
              });
    }
    free.acquire(AT_ONCE);
    print("%d mails filled in %d ms", mails, millisSince(start));
  }

  /** A third are replies; a subject has four words, a text has fifty. */
  private String text(int i) {
    boolean isReply = i > 0 && random.nextInt(3) == 0;
    int parent = isReply ? random.nextInt(i) : 0;
    return "From: %s <%s@example.org>\r\n".formatted(word(), word())
        + "To: alice@example.com\r\nSubject: %s\r\n".formatted(words(4))
        + "Message-ID: <%d@example.org>\r\n".formatted(i)
        + (isReply ? "References: <%d@example.org>\r\n".formatted(parent) : "")
        + "\r\n"
        + words(50)
        + "\r\n";
  }

  private String word() {
    return "w" + Integer.toString(random.nextInt(WORDS), Character.MAX_RADIX) + "x";
  }

  private String words(int count) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < count; i++) {
      text.append(i == 0 ? "" : " ").append(word());
    }
    return text.toString();
  }

  private void ask() throws InterruptedException {
    EmailIndex mails = running.mail().emailIndex();
    long start = System.nanoTime();
    long all =
        first(() -> find(mails, EmailQueryFilter.MATCH_ALL)).toCompletableFuture().join().total();
    print("index of %d mails: %d ms", all, millisSince(start));
    awaitTexts(mails, all);
    EmailIndex.FolderList folders = await(mails.folders(account));
    long folder =
        folders.folders().stream()
            .filter(f -> f.name().equals("Folder3"))
            .findFirst()
            .orElseThrow()
            .id();
    time("all mailboxes with their counts", () -> mails.folders(account));
    Map<String, EmailQueryFilter.Term> terms = new LinkedHashMap<>();
    terms.put("in a mailbox", new EmailQueryFilter.InMailbox(folder));
    terms.put(
        "received before", new EmailQueryFilter.ReceivedBefore(START.plus(Duration.ofDays(99))));
    terms.put("smaller", new EmailQueryFilter.Smaller(500));
    terms.put("keyword", new EmailQueryFilter.HasKeyword("$seen"));
    terms.put("attachment", new EmailQueryFilter.HasAttachment());
    terms.put("from", new HasText(TextLocation.FROM, "w2rx"));
    terms.put("subject", new HasText(TextLocation.SUBJECT, "w2rx"));
    terms.put("body", new HasText(TextLocation.BODY, "w2rx"));
    terms.put("text", new HasText(TextLocation.ANYWHERE, "w2rx"));
    terms.forEach(
        (name, term) -> time(name, () -> find(mails, new EmailQueryFilter(List.of(term)))));
    EmailSearchQuery bySubject =
        new EmailSearchQuery(
            EmailQueryFilter.MATCH_ALL, List.of(new Order(SortProperty.SUBJECT, true, "")), false);
    time("by subject", () -> mails.find(account, bySubject, window()));
    EmailSearchQuery collapsed = new EmailSearchQuery(EmailQueryFilter.MATCH_ALL, List.of(), true);
    time("one of each thread", () -> mails.find(account, collapsed, window()));
    String state = await(mails.emails(account, List.of())).state();
    running.append(new MailboxId(account, folder), text(1));
    time("changes after a new mail", () -> mails.changes(account, state, 100));
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    print("heap in use: %d MiB", (runtime.totalMemory() - runtime.freeMemory()) >> 20);
  }

  /** Waits for the full-text index. The newest messages stay unindexed until more arrive. */
  private void awaitTexts(EmailIndex mails, long all) throws InterruptedException {
    long start = System.nanoTime();
    long processors = SYSTEM.getProcessCpuTime();
    EmailSearchQuery every = new EmailSearchQuery(EmailQueryFilter.MATCH_ALL, List.of(), false);
    List<ContentId> some = new ArrayList<>();
    for (long from = all / SAMPLE; from < all; from += all / SAMPLE) {
      Window one = new Window(from, Optional.empty(), 0, 1);
      some.addAll(await(mails.find(account, every, one)).mails());
    }
    while (await(running.mail().contents().texts().sortFields(account, some)).stream()
        .anyMatch(Optional::isEmpty)) {
      Thread.sleep(LOOK.toMillis());
    }
    print(
        "texts written down after %d ms, %d ms of CPU time",
        millisSince(start), Duration.ofNanos(SYSTEM.getProcessCpuTime() - processors).toMillis());
  }

  private CompletionStage<EmailIndex.QueryResult> find(EmailIndex mails, EmailQueryFilter filter) {
    return mails.find(account, new EmailSearchQuery(filter, List.of(), false), window());
  }

  private static Window window() {
    return new Window(0, Optional.empty(), 0, 50);
  }

  /** Retries if the first query times out. */
  private static <T> CompletionStage<T> first(Supplier<CompletionStage<T>> question) {
    return question.get().exceptionallyCompose(late -> first(question));
  }

  /** Prints the latency of the first query, and the median of those in the next few seconds. */
  private static void time(String name, Supplier<? extends CompletionStage<?>> question) {
    List<Long> millis = new ArrayList<>();
    long start = System.nanoTime();
    long processors = 0;
    while (millis.size() < 2 || (millis.size() < MAX && millisSince(start) < TIMEOUT)) {
      long asked = System.nanoTime();
      first(() -> question.get().thenApply(answer -> answer)).toCompletableFuture().join();
      millis.add(millisSince(asked));
      if (millis.size() == 1) {
        processors = SYSTEM.getProcessCpuTime();
      }
    }
    processors = SYSTEM.getProcessCpuTime() - processors;
    long first = millis.remove(0);
    Collections.sort(millis);
    print(
        "%-32s first %5d ms, then %5d ms, %5d ms of CPU time",
        name,
        first,
        millis.get(millis.size() / 2),
        Duration.ofNanos(processors / millis.size()).toMillis());
  }

  private static long millisSince(long start) {
    return Duration.ofNanos(System.nanoTime() - start).toMillis();
  }

  private static void print(String format, Object... arguments) {
    System.out.println(String.format(Locale.ROOT, format, arguments));
  }
}
