package dev.staffetta.load.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Stopwatch;
import dev.staffetta.client.ImapClient;
import dev.staffetta.load.Latencies;
import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.load.aged.ImportFiller;
import dev.staffetta.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures the server's CPU time for the two requests of webmail's first screen: the folders, and
 * the newest 50 conversations. Run by {@code node/bin/web-benchmark --first-screen}, on Linux.
 */
final class FirstScreenBenchmark {
  /** Idle entities leave memory soon. */
  static final List<String> SETTINGS =
      List.of(
          "staffetta.accounts.idle-timeout = 1s",
          "staffetta.mailboxes.idle-timeout = 1s",
          "staffetta.node.warm-up = false");

  private static final Duration UNTIL_COLD = Duration.ofMillis(2500);
  private static final Duration IDLE_SAMPLE = Duration.ofSeconds(1);
  private static final int MAX_IDLE_SAMPLES = 30;
  private static final int PAGE = 50;
  private static final int BODY_WORDS = 300;

  private static final int WARM_UP_ROUNDS = 800;
  private static final int WARM_ROUNDS = 31;
  private static final int COLD_ROUNDS = 7;

  /** As in webmail's mailboxes.js. */
  private static final String FOLDERS = "['Mailbox/get',{'accountId':'%s','ids':null},'0']";

  /** As in webmail's mails.js. */
  private static final String LIST =
      """
      ['Email/query',{'accountId':'%s','filter':{'inMailbox':'INBOX'},'collapseThreads':true,
        'sort':[{'property':'receivedAt','isAscending':false}],
        'position':0,'limit':50,'calculateTotal':true},'0'],
      ['Email/get',{'accountId':'%s','#ids':{'resultOf':'0','name':'Email/query','path':'/ids'},
        'properties':['id','threadId','mailboxIds','keywords','from','to','subject','receivedAt',
          'preview','hasAttachment']},'1'],
      ['Thread/get',{'accountId':'%s',
        '#ids':{'resultOf':'1','name':'Email/get','path':'/list/*/threadId'}},'2'],
      ['Email/get',{'accountId':'%s',
        '#ids':{'resultOf':'2','name':'Thread/get','path':'/list/*/emailIds'},
        'properties':['id','threadId','mailboxIds','keywords','from','receivedAt']},'3']
      """;

  private interface Work {
    void run() throws Exception;
  }

  private final ServerProcess server;
  private final WebBenchmark jmap;
  private final ImapClient imap;
  private long importedThreads;

  /** Without the imported ones. */
  private int messageCount;

  FirstScreenBenchmark(ServerProcess server, WebBenchmark jmap, ImapClient imap) {
    this.server = server;
    this.jmap = jmap;
    this.imap = imap;
  }

  void run(int messages) throws Exception {
    // Warming up on a small inbox takes the same time for any number of messages.
    append(2 * PAGE);
    measure("a small inbox, after the start", 9, () -> {});
    measure("a small inbox, warming up", WARM_UP_ROUNDS, () -> append(1));
    fillTo(messages - 2 * PAGE);
    append(2 * PAGE);

    measure("right after the import", 1, () -> {});
    awaitWordIndex();
    showFirstScreen();
    measure("after a new message", WARM_ROUNDS, () -> append(1));
    measure("unchanged", WARM_ROUNDS, () -> {});
    measure(
        "idle, after a new message",
        COLD_ROUNDS,
        () -> {
          append(1);
          Thread.sleep(UNTIL_COLD.minus(IDLE_SAMPLE).toMillis());
          awaitWordIndex();
        });
  }

  /** The imported messages are older than those on the screen. */
  private void fillTo(int count) throws Exception {
    AgedAccount aged = AgedAccount.inboxOnly(Math.max(0, count - messageCount), 1);
    Stopwatch importing = Stopwatch.createStarted();
    ImportFiller.fill(server.adminClient().migration(WebBenchmark.ALICE), aged);
    importedThreads = aged.inboxThreads();
    System.out.println(aged.size() + " messages imported in " + importing);
  }

  private void append(int count) throws IOException {
    imap.ok(appendCommand(messageCount, messageCount + count));
    messageCount += count;
  }

  /** A MULTIAPPEND (RFC 3502). Every third message replies to the one before it. */
  private static String appendCommand(int from, int to) {
    StringBuilder command = new StringBuilder("APPEND INBOX");
    for (int number = from; number < to; number++) {
      int root = number % 3 == 2 ? number - 1 : number;
      String text = new String(WebBenchmark.message(root, BODY_WORDS), StandardCharsets.US_ASCII);
      if (root != number) {
        text =
            text.replace("Message-ID:", "Message-ID: <" + number + "@example.org>\r\nIn-Reply-To:");
      }
      command.append(number % 10 == 0 ? "" : " (\\Seen)");
      command.append(" {").append(text.length()).append("+}\r\n").append(text);
    }
    return command.toString();
  }

  /** The word index is built in the background; waits until under a tenth of a core is used. */
  private void awaitWordIndex() throws Exception {
    for (int i = 0; i < MAX_IDLE_SAMPLES; i++) {
      if (cpuMillisOf(() -> Thread.sleep(IDLE_SAMPLE.toMillis())) < IDLE_SAMPLE.toMillis() / 10.0) {
        return;
      }
    }
    System.out.println("the server is still busy; the figures include its background work");
  }

  private void measure(String name, int rounds, Work prepare) throws Exception {
    double[] millis = new double[rounds];
    Latencies latencies = new Latencies();
    for (int i = 0; i < rounds; i++) {
      prepare.run();
      millis[i] =
          cpuMillisOf(
              () -> {
                long start = System.nanoTime();
                showFirstScreen();
                latencies.add(System.nanoTime() - start);
              });
    }
    Arrays.sort(millis);
    System.out.printf(
        Locale.ROOT,
        "%-32s %8.1f ms of CPU (median of %d; %.1f to %.1f), p50 latency %.1f ms%n",
        name,
        millis[rounds / 2],
        rounds,
        millis[0],
        millis[rounds - 1],
        latencies.p50Millis());
  }

  private void showFirstScreen() throws IOException, InterruptedException {
    String inbox = "";
    for (JsonNode folder : jmap.call(FOLDERS).at("/0/1/list")) {
      if (folder.path("role").asText().equals("inbox")) {
        inbox = folder.path("id").asText();
      }
    }
    JsonNode responses = jmap.call(LIST.replace("INBOX", inbox));
    if (responses.at("/0/1/total").asInt() != importedThreads + messageCount - messageCount / 3
        || responses.at("/1/1/list").size() != PAGE
        || responses.at("/3/1/list").size() <= PAGE) {
      throw new IOException("unexpected first screen: " + responses);
    }
  }

  private double cpuMillisOf(Work work) throws Exception {
    Map<Path, Long> before = cpuNanosByThread();
    work.run();
    return cpuNanosByThread().entrySet().stream()
            .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
            .sum()
        / 1e6;
  }

  /**
   * Omits the JIT compilers. The process's own total is too coarse: it counts in steps of 10 ms.
   */
  private Map<Path, Long> cpuNanosByThread() throws IOException {
    Map<Path, Long> nanos = new HashMap<>();
    try (DirectoryStream<Path> threads =
        Files.newDirectoryStream(Path.of("/proc", Long.toString(server.pid()), "task"))) {
      for (Path thread : threads) {
        try {
          if (!Files.readString(thread.resolve("comm")).contains("Compiler")) {
            String counters = Files.readString(thread.resolve("schedstat"));
            nanos.put(thread, Long.parseLong(counters.substring(0, counters.indexOf(' '))));
          }
        } catch (IOException e) {
          if (Files.exists(thread)) {
            throw e;
          }
        }
      }
    }
    return nanos;
  }
}
