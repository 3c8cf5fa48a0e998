package dev.staffetta.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.staffetta.client.ImapClient;
import dev.staffetta.nemesis.fault.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Search stays correct and mail keeps arriving while nodes crash during indexing, disks fill up and
 * index files are truncated.
 */
@Tag("release")
class SearchIT {
  private static final String ACCOUNT = "alice@example.com";
  private static final String PASSWORD = "kept-through-kill-9";
  private static final int MESSAGES = 300;
  private static final int WORDS = 5;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final AtomicInteger written = new AtomicInteger();

  private ImapClient session(ProcessCluster cluster, int node) throws IOException {
    ImapClient imap = new ImapClient(cluster.process(node).ports().imap(), Duration.ofSeconds(30));
    try {
      imap.login(ACCOUNT, PASSWORD);
      imap.ok("SELECT INBOX");
      return imap;
    } catch (IOException e) {
      imap.close();
      throw e;
    }
  }

  /** Each message contains a search term, and has an IMAP keyword that names the term. */
  private void write(ImapClient imap) throws IOException {
    int number = written.getAndIncrement();
    String text =
        "Subject: letter %d\r\n\r\nSays word%dx, and not more.\r\n"
            .formatted(number, number % WORDS);
    imap.append("INBOX", "k" + number % WORDS, text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Checks that a search finds exactly the messages with the term, despite concurrent writes. */
  private void search(ProcessCluster cluster, int node) {
    List<String> wrong =
        Awaitility.await("a search on node " + node)
            .atMost(TIMEOUT)
            .ignoreExceptionsMatching(
                e -> e instanceof IOException || e instanceof UncheckedIOException)
            .until(() -> wrong(cluster, node), answers -> true);
    assertThat(wrong)
        .as("wrong answers of node %d", node)
        .allMatch(line -> line.equals("* SEARCH"));
  }

  private List<String> wrong(ProcessCluster cluster, int node) throws IOException {
    try (ImapClient imap = session(cluster, node)) {
      return Stream.of(0, 1, WORDS - 1)
          .map(
              word ->
                  "SEARCH OR (KEYWORD k%1$d NOT BODY word%1$dx) (UNKEYWORD k%1$d BODY word%1$dx)"
                      .formatted(word))
          .flatMap(command -> answers(imap, command))
          .toList();
    }
  }

  private static Stream<String> answers(ImapClient imap, String command) {
    try {
      return imap.ok(command).untagged().stream().filter(line -> line.startsWith("* SEARCH"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Path> files(int node) {
    try (Stream<Path> all = Files.walk(directory.resolve("node" + node))) {
      return all.filter(file -> file.toString().endsWith(".texts")).toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of(); // A file was deleted during the listing.
    }
  }

  private void awaitFiles(int node, boolean areThere) {
    Awaitility.await("files of words of node " + node)
        .atMost(TIMEOUT)
        .until(() -> files(node).isEmpty() != areThere);
  }

  @Test
  void searchesStayCorrectWithAKilledNodeATruncatedIndexAndAFullDisk() throws Exception {
    try (ProcessCluster cluster =
        new ProcessCluster(directory, ProcessCluster.JAVA_OPTIONS, true)) {
      assumeThat(cluster.hasSmallDisks()).isTrue();
      cluster.add(1, 2, 3);
      assertThat(cluster.awaitReady(TIMEOUT)).isEmpty();
      cluster.administer(TIMEOUT, said -> {}, "", "domain", "add", "example.com");
      cluster.administer(
          TIMEOUT, said -> {}, PASSWORD + "\n", "account", "add", ACCOUNT, "--password-stdin");
      try (ImapClient imap = session(cluster, 1)) {
        for (int i = 0; i < MESSAGES; i++) {
          write(imap);
        }
      }
      try (Writer writer = new Writer(cluster)) {
        bringDown(cluster, writer);
      }
    }
  }

  private void bringDown(ProcessCluster cluster, Writer writer) throws Exception {
    // The first search starts indexing, during which one node is killed.
    search(cluster, 1);
    awaitFiles(3, true);
    cluster.process(3).kill();
    search(cluster, 1);
    search(cluster, 2);
    cluster.process(3).start();
    search(cluster, 3);

    awaitFiles(1, true);
    awaitFiles(2, true);
    List<Path> cut = files(1);
    for (Path file : cut) {
      cutInHalf(file);
    }
    cluster.fillDisk(2, false);
    search(cluster, 1);
    search(cluster, 2);
    assertThat(files(2)).as("the index on the nearly full disk").isNotEmpty();
    int before = writer.acknowledged.get();
    Awaitility.await("mail comes meanwhile")
        .atMost(TIMEOUT)
        .until(() -> writer.acknowledged.get() > before);
    cluster.clearDisk(2);
    awaitFiles(2, true);
    Awaitility.await("what was cut is written down again")
        .atMost(TIMEOUT)
        .until(() -> files(1).stream().anyMatch(file -> !cut.contains(file)));
    for (int node : cluster.numbers()) {
      search(cluster, node);
      try (Stream<String> log = Files.lines(cluster.process(node).log())) {
        assertThat(log.filter(line -> line.contains("will be rebuilt"))).hasSizeLessThan(10);
      }
    }
  }

  private static void cutInHalf(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(channel.size() / 2);
    } catch (NoSuchFileException e) {
      // The file was replaced after the listing.
    }
  }

  /** Appends twenty messages per second through node 1, which is never killed. */
  private final class Writer implements AutoCloseable {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ProcessCluster cluster;

    /** The number of acknowledged messages. */
    private final AtomicInteger acknowledged = new AtomicInteger();

    /** Confined to the writer thread; empty while disconnected. */
    private Optional<ImapClient> session = Optional.empty();

    Writer(ProcessCluster cluster) {
      this.cluster = cluster;
      var unused = thread.scheduleWithFixedDelay(this::writeOne, 0, 50, TimeUnit.MILLISECONDS);
    }

    private void writeOne() {
      try {
        if (session.isEmpty()) {
          session = Optional.of(session(cluster, 1));
        }
        write(session.get());
        acknowledged.incrementAndGet();
      } catch (IOException leaderIsMoving) {
        leave();
      }
    }

    private void leave() {
      try {
        if (session.isPresent()) {
          session.get().close();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        session = Optional.empty();
      }
    }

    @Override
    public void close() throws InterruptedException {
      thread.execute(this::leave);
      thread.shutdown();
      assertThat(thread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }
  }
}
