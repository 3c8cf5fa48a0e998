package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/** Measures filling, opening and reading a large mailbox, and the cost of idle connections. */
public final class ImapLoad {
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(5);

  private ImapLoad() {}

  /** Appends until the mailbox has {@code wanted} messages, and describes the throughput. */
  static String fill(TargetServer target, String account, int wanted, int connections)
      throws IOException, InterruptedException, ExecutionException {
    byte[] message = SmtpLoad.message(600);
    return fill(target, account, wanted, connections, number -> message);
  }

  /** Fills the mailbox with messages from the given generator. */
  static String fill(
      TargetServer target,
      String account,
      int wanted,
      int connections,
      IntFunction<byte[]> messages)
      throws IOException, InterruptedException, ExecutionException {
    int missing;
    try (ImapClient imap = connect(target, account, 0)) {
      String exists = untagged(imap.ok("SELECT INBOX"), "EXISTS");
      missing = wanted - Integer.parseInt(exists.split(" ", 3)[1]);
    }
    AtomicInteger next = new AtomicInteger(wanted - missing);
    ExecutorService threads = Executors.newFixedThreadPool(connections);
    try {
      long start = System.nanoTime();
      List<Future<Latencies>> running = new ArrayList<>();
      for (int c = 0; c < connections; c++) {
        int connection = c;
        running.add(
            threads.submit(() -> append(target, account, connection, next, wanted, messages)));
      }
      Latencies all = new Latencies();
      for (Future<Latencies> client : running) {
        all.addAll(client.get());
      }
      return all.summary(Duration.ofNanos(System.nanoTime() - start));
    } finally {
      threads.shutdownNow();
    }
  }

  private static Latencies append(
      TargetServer target,
      String account,
      int connection,
      AtomicInteger next,
      int wanted,
      IntFunction<byte[]> messages)
      throws IOException {
    Latencies latencies = new Latencies();
    try (ImapClient imap = connect(target, account, connection)) {
      for (int i = next.getAndIncrement(); i < wanted; i = next.getAndIncrement()) {
        byte[] message = messages.apply(i);
        long before = System.nanoTime();
        imap.append("INBOX", "", message);
        latencies.add(System.nanoTime() - before);
      }
    }
    return latencies;
  }

  /** Times common client commands once each, and returns a line for each. */
  static List<String> read(TargetServer target, String account) throws IOException {
    return time(
        target,
        account,
        List.of(
            "SELECT INBOX",
            "FETCH 1:* (FLAGS)",
            "UID FETCH 1:* (FLAGS)",
            "FETCH 1:* (UID RFC822.SIZE INTERNALDATE FLAGS)",
            "FETCH 1:* (ENVELOPE)",
            "FETCH 1:1000 (BODY.PEEK[])",
            "SEARCH UNSEEN",
            "SEARCH SUBJECT nothing",
            "STORE 1:1000 +FLAGS.SILENT (\\Seen)",
            "SELECT INBOX"));
  }

  /** Times two further searches. */
  static List<String> search(TargetServer target, String account) throws IOException {
    return time(
        target, account, List.of("SELECT INBOX", "SEARCH SUBJECT other", "SEARCH SUBJECT third"));
  }

  private static List<String> time(TargetServer target, String account, List<String> commands)
      throws IOException {
    List<String> lines = new ArrayList<>();
    try (ImapClient imap = connect(target, account, 0)) {
      for (String command : commands) {
        long before = System.nanoTime();
        imap.ok(command);
        lines.add(
            String.format(
                Locale.ROOT, "%-48s %8.1f ms", command, (System.nanoTime() - before) / 1e6));
      }
    }
    return lines;
  }

  /** Opens connections that log in, select and idle. */
  static List<ImapClient> idle(TargetServer target, int connections) throws IOException {
    List<ImapClient> open = new ArrayList<>();
    for (int i = 0; i < connections; i++) {
      ImapClient imap = connect(target, target.accounts().get(i % target.accounts().size()), i);
      imap.ok("SELECT INBOX");
      imap.idle();
      open.add(imap);
    }
    return open;
  }

  /** How many messages a mailbox has. */
  public static int count(ImapClient imap, String mailbox) throws IOException {
    String status = imap.ok("STATUS " + mailbox + " (MESSAGES)").untagged().get(0);
    return Integer.parseInt(status.replaceAll(".*\\(MESSAGES (\\d+)\\).*", "$1"));
  }

  static ImapClient connect(TargetServer target, String account, int connection)
      throws IOException {
    ImapClient imap = new ImapClient(target.imap(connection), REPLY_TIMEOUT);
    imap.login(target.login(account), target.password());
    return imap;
  }

  private static String untagged(ImapClient.Response response, String word) throws IOException {
    return response.untagged().stream()
        .filter(line -> line.endsWith(" " + word))
        .findFirst()
        .orElseThrow(() -> new IOException("no " + word));
  }
}
