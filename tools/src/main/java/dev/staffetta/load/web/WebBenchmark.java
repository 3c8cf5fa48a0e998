package dev.staffetta.load.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.staffetta.client.ImapClient;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.web.WebClient;
import dev.staffetta.wire.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Compares the cost of JMAP and IMAP on the same messages, and measures the memory of a push
 * stream. Run by {@code node/bin/web-benchmark}.
 */
final class WebBenchmark {
  static final String ALICE = "alice@example.com";
  private static final String PASSWORD = "a-password-for-figures";
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final int ROUNDS = 9;
  private static final int WRITERS = 8;
  private static final int PAGE = 500;
  private static final int STREAMS = 150;
  private static final String SHOWN =
      "'properties':['id','threadId','mailboxIds','keywords','size','receivedAt','from','to',"
          + "'subject','sentAt']";
  private static final String FETCHED = " (UID FLAGS INTERNALDATE RFC822.SIZE ENVELOPE)";

  private final ServerProcess server;
  private final WebClient client;
  private final ImapClient imap;
  private final int messageCount;
  private final String account;
  private boolean isFlagged;

  private WebBenchmark(ServerProcess server, WebClient client, ImapClient imap, int messageCount)
      throws Exception {
    this.server = server;
    this.client = client;
    this.imap = imap;
    this.messageCount = messageCount;
    this.account =
        WebClient.json(client.send(client.request("/jmap/session")))
            .path("accounts")
            .fieldNames()
            .next();
  }

  interface ImapWork {
    void run(ImapClient imap) throws IOException;
  }

  interface Work {
    void run() throws Exception;
  }

  public static void main(String[] args) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(args));
    boolean isFirstScreen = arguments.remove("--first-screen");
    int messageCount = arguments.isEmpty() ? 20_000 : Integer.parseInt(arguments.get(0));
    String javaOptions = "-Xmx1g " + System.getenv().getOrDefault("STAFFETTA_JAVA_OPTIONS", "");
    Path directory = Files.createTempDirectory("web-benchmark");
    int web = FreePorts.take(2).get(0);
    List<String> settings =
        new ArrayList<>(
            List.of(
                "staffetta.listeners.web { address = \"127.0.0.1\", port = " + web + " }",
                "staffetta.listeners.http { address = \"127.0.0.1\", port = 0 }"));
    if (isFirstScreen) {
      settings.addAll(FirstScreenBenchmark.SETTINGS);
    }
    try (ServerProcess server = new ServerProcess(directory, "node1", settings, javaOptions)) {
      server.start();
      server.administer("", "domain", "add", "example.com");
      server.administer(PASSWORD + "\n", "account", "add", ALICE, "--password-stdin");
      try (ImapClient imap = new ImapClient(server.ports().imap(), TIMEOUT)) {
        imap.login(ALICE, PASSWORD);
        WebClient client = WebClient.of(web, directory, ALICE, PASSWORD);
        WebBenchmark benchmark = new WebBenchmark(server, client, imap, messageCount);
        if (isFirstScreen) {
          new FirstScreenBenchmark(server, benchmark, imap).run(messageCount);
        } else {
          fill(server, messageCount);
          imap.ok("SELECT INBOX");
          benchmark.run();
        }
      }
    }
    MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
  }

  private static void fill(ServerProcess server, int messageCount) throws Exception {
    AtomicInteger next = new AtomicInteger();
    inParallel(
        server,
        WRITERS,
        imap -> {
          for (int i = next.getAndIncrement(); i < messageCount; i = next.getAndIncrement()) {
            imap.append("INBOX", "", message(i, 300));
          }
        });
  }

  /** Runs the same work on several IMAP connections of the account. */
  private static void inParallel(ServerProcess server, int connections, ImapWork work)
      throws Exception {
    ExecutorService writers = Executors.newFixedThreadPool(connections);
    try {
      List<Future<?>> all = new ArrayList<>();
      for (int writer = 0; writer < connections; writer++) {
        all.add(
            writers.submit(
                () -> {
                  try (ImapClient imap = new ImapClient(server.ports().imap(), TIMEOUT)) {
                    imap.login(ALICE, PASSWORD);
                    work.run(imap);
                  }
                  return null;
                }));
      }
      for (Future<?> one : all) {
        one.get();
      }
    } finally {
      writers.shutdownNow();
    }
  }

  /** A message from a vocabulary of 5,000 words; 300 of them make about 2 KB. */
  static byte[] message(int number, int bodyWords) {
    Random random = new Random(number);
    return """
    From: %s <%s@example.org>
    To: %s
    Subject: %s
    Message-ID: <%d@example.org>

    %s
    """
        .formatted(
            words(random, 1),
            words(random, 1),
            ALICE,
            words(random, 4),
            number,
            words(random, bodyWords))
        .replace("\n", "\r\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static String words(Random random, int count) {
    List<String> words = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      words.add("w" + Integer.toString(random.nextInt(5000), Character.MAX_RADIX) + "x");
    }
    return String.join(" ", words);
  }

  private void run() throws Exception {
    find("'text':'w2rx'");
    print("%-32s %22s %22s", "", "JMAP", "IMAP");
    compare(
        "the newest 50",
        () -> list(0, 50),
        () -> imap.ok("FETCH " + (messageCount - 49) + ":" + messageCount + FETCHED));
    compare(
        "all of them",
        () -> {
          for (int from = 0; from < messageCount; from += PAGE) {
            list(from, PAGE);
          }
        },
        () -> imap.ok("FETCH 1:*" + FETCHED));
    compare(
        "the text of 100",
        () ->
            call(
                "['Email/query',{'accountId':'%s','limit':100},'0'],"
                    + "['Email/get',{'accountId':'%s','fetchTextBodyValues':true,"
                    + "'properties':['textBody','bodyValues'],"
                    + "'#ids':{'resultOf':'0','name':'Email/query','path':'/ids'}},'1']"),
        () -> imap.ok("FETCH " + (messageCount - 99) + ":" + messageCount + " (UID BODY.PEEK[])"));
    compare("a flag of 500", this::flag, this::flagByImap);
    compare("subject", () -> find("'subject':'w2rx'"), () -> imap.ok("SEARCH SUBJECT w2rx"));
    compare("sender", () -> find("'from':'w2rx'"), () -> imap.ok("SEARCH FROM w2rx"));
    compare("a word in texts", () -> find("'body':'w2rx'"), () -> imap.ok("SEARCH BODY w2rx"));
    compare("anywhere", () -> find("'text':'w2rx'"), () -> imap.ok("SEARCH TEXT w2rx"));
    compare(
        "two words in texts",
        () -> find("'body':'w2rx w3'"),
        () -> imap.ok("SEARCH BODY \"w2rx w3\""));
    streams();
  }

  JsonNode call(String calls) throws IOException, InterruptedException {
    String json =
        "{'using':['urn:ietf:params:jmap:core','urn:ietf:params:jmap:mail'],'methodCalls':["
            + calls.replace("%s", account)
            + "]}";
    HttpResponse<String> response = client.jmap(json.replace('\'', '"'));
    JsonNode responses = WebClient.json(response).path("methodResponses");
    if (responses.isMissingNode() || responses.findValuesAsText("type").contains("serverFail")) {
      throw new IOException("refused: " + response.body());
    }
    return responses;
  }

  private void list(int from, int count) throws IOException, InterruptedException {
    call(
        "['Email/query',{'accountId':'%s','position':"
            + from
            + ",'limit':"
            + count
            + "},'0'],['Email/get',{'accountId':'%s',"
            + SHOWN
            + ",'#ids':{'resultOf':'0','name':'Email/query','path':'/ids'}},'1']");
  }

  private void find(String filter) throws IOException, InterruptedException {
    call("['Email/query',{'accountId':'%s','filter':{" + filter + "},'limit':50},'0']");
  }

  private void flag() throws IOException, InterruptedException {
    isFlagged = !isFlagged;
    List<String> changes = new ArrayList<>();
    call("['Email/query',{'accountId':'%s','limit':" + PAGE + "},'0']")
        .at("/0/1/ids")
        .forEach(
            id ->
                changes.add(
                    "'"
                        + id.asText()
                        + "':{'keywords/$flagged':"
                        + (isFlagged ? "true}" : "null}")));
    call("['Email/set',{'accountId':'%s','update':{" + String.join(",", changes) + "}},'0']");
  }

  private void flagByImap() throws IOException {
    isFlagged = !isFlagged;
    imap.ok(
        "STORE %d:%d %sFLAGS.SILENT (\\Flagged)"
            .formatted(messageCount - PAGE + 1, messageCount, isFlagged ? "+" : "-"));
  }

  private Duration processors() {
    return ProcessHandle.of(server.pid()).orElseThrow().info().totalCpuDuration().orElseThrow();
  }

  private void compare(String name, Work byJmap, Work byImap) throws Exception {
    print("%-32s %22s %22s", name, measured(byJmap), measured(byImap));
  }

  /** The median time and the server's CPU time per round, after a warm-up round. */
  private String measured(Work work) throws Exception {
    work.run();
    List<Long> millis = new ArrayList<>();
    Duration before = processors();
    for (int i = 0; i < ROUNDS; i++) {
      long start = System.nanoTime();
      work.run();
      millis.add(Duration.ofNanos(System.nanoTime() - start).toMillis());
    }
    Duration spent = processors().minus(before).dividedBy(ROUNDS);
    Collections.sort(millis);
    return "%d ms, %d ms proc.".formatted(millis.get(ROUNDS / 2), spent.toMillis());
  }

  /** Measures live heap per stream. A baseline of 20 open streams excludes shared state. */
  private void streams() throws Exception {
    List<InputStream> open = new ArrayList<>();
    open(20, open);
    long before = server.liveHeapBytes();
    open(STREAMS, open);
    long each = (server.liveHeapBytes() - before) / STREAMS;
    print("memory a stream of changes: %d bytes, of %d by HTTP/1.1", each, STREAMS);
    for (InputStream stream : open) {
      stream.close();
    }
  }

  private void open(int count, List<InputStream> to) throws Exception {
    for (int i = 0; i < count; i++) {
      HttpResponse<InputStream> stream =
          client
              .http()
              .send(
                  client
                      .request("/jmap/eventsource?types=*&closeafter=no&ping=0")
                      .version(java.net.http.HttpClient.Version.HTTP_1_1)
                      .build(),
                  HttpResponse.BodyHandlers.ofInputStream());
      if (stream.statusCode() != 200) {
        throw new IOException("no stream: " + stream.statusCode());
      }
      to.add(stream.body());
    }
  }

  private static void print(String format, Object... arguments) {
    System.out.println(String.format(Locale.ROOT, format, arguments));
  }
}
