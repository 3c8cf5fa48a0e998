package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.dkim.DkimAlgorithm;
import dev.staffetta.dkim.DkimSigner;
import dev.staffetta.dkim.SigningKey;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.relay.route.ZoneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * What the checks of incoming mail cost, and what learning does: the same signed mail from another
 * server with and without, in turns, so that what else the machine does strikes both alike. For the
 * checks there are two nodes, and who is not loaded is halted: else it would go on compiling what
 * it has learnt.
 */
final class ChecksBenchmark {
  private static final String DOMAIN = "client.example.net";
  private static final int ROUNDS = 4;
  private static final int CONNECTIONS = 8;

  /** Uncounted, at the beginning of a turn: connections and what a pause has left undone. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** So many different mails come in turns; a prime, so that a reader gets all before one again. */
  private static final int VARIED = 4001;

  private static final int JUNK_ONE_IN = 9;
  private static final String UNTAUGHT = "example.org";

  /** Shorter than a compaction of LevelDB, which else strikes one domain alone. */
  private static final Duration TURN = Duration.ofMillis(250);

  /** Longer than a node answers with the metrics that it has gathered before. */
  private static final Duration TURN_FOR_LOG = Duration.ofSeconds(1);

  /** Junk that each reader has moved away. */
  private static final int TAUGHT = 50;

  private final KeyPair key = DkimAlgorithm.RSA_SHA256.generate();
  private final Path data;
  private final List<String> accounts;
  private final Duration warmUp;
  private final Duration duration;
  private final String javaOptions;
  private final BiConsumer<String, String> print;

  /** All that was measured of a node. */
  private static final class Sum {
    private long mails;
    private double seconds;
    private long cpuMillis;
    private long logBytes;

    double rate() {
      return mails / seconds;
    }

    double cpu() {
      return (double) cpuMillis / Math.max(1, mails);
    }

    long log() {
      return logBytes / Math.max(1, mails);
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%.0f/s   processor %.2f ms each", rate(), cpu());
    }
  }

  /**
   * @param warmUp of each node, before anything counts
   * @param duration of each of the loads
   */
  ChecksBenchmark(
      Path data,
      List<String> accounts,
      Duration warmUp,
      Duration duration,
      String javaOptions,
      BiConsumer<String, String> print) {
    this.data = data;
    this.accounts = accounts;
    this.warmUp = warmUp;
    this.duration = duration;
    this.javaOptions = javaOptions;
    this.print = print;
  }

  void runChecks() throws Exception {
    try (ZoneServer zone = zone(key);
        ServerProcess plain =
            server("plain", "staffetta.incoming { checks = false, learning.enabled = false }");
        ServerProcess checking = server("checking", asking(zone))) {
      compare(plain, checking, signed(List.of(SmtpLoad.message(4_000))));
    }
  }

  /**
   * One node has readers who taught what junk is, and a domain where nobody did, for which nothing
   * is judged or learnt. They get the same mail in short turns: a difference of a tenth is less
   * than that between two processes, or two minutes.
   *
   * @param textBytes of each mail's 4 KB
   */
  void runLearning(int textBytes) throws Exception {
    List<byte[]> messages =
        signed(
            IntStream.range(0, VARIED)
                .mapToObj(n -> VariedMail.numbered(n, n % JUNK_ONE_IN == 0, textBytes))
                .toList());
    try (ZoneServer zone = zone(key);
        ServerProcess server = server("learning", asking(zone))) {
      Target taught = target(server);
      Target untaught =
          taught.with(
              accounts.stream()
                  .map(account -> account.replace("@example.com", "@" + UNTAUGHT))
                  .toList());
      server.administer("", "domain", "add", UNTAUGHT);
      server.administer("", "account", "import", untaught.accountsFile(data).toString());
      teach(server, textBytes);
      Turns turns = new Turns(server, untaught, taught, messages);
      // The log is counted while the node warms up: at first there is most to be learnt.
      Sum firstWithout = new Sum();
      Sum firstWith = new Sum();
      turns.take(warmUp.dividedBy(2), TURN_FOR_LOG, firstWithout, firstWith);
      Sum without = new Sum();
      Sum with = new Sum();
      turns.take(duration.multipliedBy(ROUNDS), TURN, without, with);
      report("learning", without, with);
      reportLog("learning", firstWithout, firstWith);
      print.accept("of the first reader's mail, taken for junk", junkOf(server));
    }
  }

  /** Two domains get mail in turns, each going on where it was. */
  private final class Turns {
    private final ServerProcess server;
    private final List<Target> domains;
    private final List<byte[]> messages;
    private final long[] sent = new long[2];

    Turns(ServerProcess server, Target one, Target other, List<byte[]> messages) {
      this.server = server;
      this.domains = List.of(one, other);
      this.messages = messages;
    }

    void take(Duration each, Duration turn, Sum ofOne, Sum ofOther) throws Exception {
      for (long i = 0; i < each.dividedBy(turn); i++) {
        take(0, turn, ofOne);
        take(1, turn, ofOther);
      }
    }

    private void take(int domain, Duration turn, Sum sum) throws Exception {
      List<byte[]> next = new ArrayList<>(messages);
      // By whole rounds of the readers, as each turn begins with the first.
      Collections.rotate(
          next, -(int) (sent[domain] / accounts.size() * accounts.size() % next.size()));
      long before = sum.mails;
      if (turn.equals(TURN_FOR_LOG)) {
        load(server, domains.get(domain), next, turn, sum);
      } else {
        send(server, domains.get(domain), next, turn, sum);
      }
      sent[domain] += sum.mails - before;
    }
  }

  private static String asking(ZoneServer zone) {
    return "staffetta.relay.dns.servers = [\"" + zone.setting() + "\"]";
  }

  /** Each reader moves junk away, as most do; what is good the filter finds out by itself. */
  private void teach(ServerProcess server, int textBytes) throws IOException {
    int number = VARIED;
    for (String account : accounts) {
      try (ImapClient imap = ImapLoad.connect(target(server), account, 0)) {
        for (int i = 0; i < TAUGHT; i++) {
          imap.append("INBOX", "", VariedMail.numbered(number++, true, textBytes));
        }
        imap.ok("SELECT INBOX");
        imap.ok("MOVE 1:* Junk");
      }
    }
  }

  private String junkOf(ServerProcess server) throws IOException {
    try (ImapClient imap = ImapLoad.connect(target(server), accounts.get(0), 0)) {
      int junk = ImapLoad.count(imap, "Junk") - TAUGHT;
      return junk
          + " of "
          + (junk + ImapLoad.count(imap, "INBOX"))
          + "; one in "
          + JUNK_ONE_IN
          + " is";
    }
  }

  private void compare(ServerProcess plain, ServerProcess other, List<byte[]> messages)
      throws Exception {
    Sum without = new Sum();
    Sum with = new Sum();
    other.signal("STOP");
    load(plain, messages, warmUp, new Sum());
    turn(plain, other, messages);
    load(other, messages, warmUp, new Sum());
    for (int round = 0; round < ROUNDS; round++) {
      turn(other, plain, messages);
      load(plain, messages, duration, without);
      turn(plain, other, messages);
      load(other, messages, duration, with);
    }
    plain.signal("CONT");
    report("checks", without, with);
    reportLog("checks", without, with);
  }

  private void report(String what, Sum without, Sum with) {
    print.accept("accepted, 4 KB, without " + what, without.toString());
    print.accept("accepted, 4 KB, with " + what, with.toString());
    print.accept(
        "with " + what,
        String.format(
            Locale.ROOT,
            "%.2f times as many, %.2f ms of processor more each",
            with.rate() / without.rate(),
            with.cpu() - without.cpu()));
  }

  private void reportLog(String what, Sum without, Sum with) {
    print.accept(
        "log with " + what,
        with.log() + " bytes each, " + (with.log() - without.log()) + " more than without");
  }

  private ServerProcess server(String name, String settings) throws Exception {
    Path directory = Files.createDirectories(data.resolve(name));
    ServerProcess server = new ServerProcess(directory, "node1", List.of(settings), javaOptions);
    server.start();
    server.administer("", "domain", "add", "example.com");
    server.administer("", "account", "import", target(server).accountsFile(directory).toString());
    return server;
  }

  /** Halts one and has the other go on, until it takes mail as before. */
  private void turn(ServerProcess last, ServerProcess next, List<byte[]> messages)
      throws Exception {
    last.signal("STOP");
    next.signal("CONT");
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        load(next, messages, SETTLING, new Sum());
        return;
      } catch (ExecutionException notYet) {
        if (System.nanoTime() > deadline) {
          throw notYet;
        }
      }
    }
  }

  private Target target(ServerProcess server) {
    return new Target(
        List.of(server.ports().smtp()),
        List.of(server.ports().imap()),
        accounts,
        OwnServer.PASSWORD,
        false);
  }

  private static long logBytes(ServerProcess server) throws IOException {
    return (long) server.metric("staffetta_store_written_bytes_total");
  }

  private void load(ServerProcess server, List<byte[]> messages, Duration time, Sum sum)
      throws Exception {
    load(server, target(server), messages, time, sum);
  }

  private void load(ServerProcess server, Target to, List<byte[]> messages, Duration time, Sum sum)
      throws Exception {
    long logBefore = logBytes(server);
    send(server, to, messages, time, sum);
    sum.logBytes += logBytes(server) - logBefore;
  }

  private void send(ServerProcess server, Target to, List<byte[]> messages, Duration time, Sum sum)
      throws Exception {
    Processes processes = new Processes(List.of(server.pid()));
    long before = processes.cpuMillis();
    SmtpLoad.Measured measured = SmtpLoad.run(to, CONNECTIONS, accounts.size(), messages, time);
    sum.mails += measured.latencies().count();
    sum.seconds += measured.elapsed().toNanos() / 1e9;
    sum.cpuMillis += processes.cpuMillis() - before;
  }

  private static ZoneServer zone(KeyPair key) {
    String record = DkimAlgorithm.RSA_SHA256.record(key.getPublic());
    List<String> strings = new ArrayList<>();
    for (int at = 0; at < record.length(); at += 255) {
      strings.add('"' + record.substring(at, Math.min(record.length(), at + 255)) + '"');
    }
    return ZoneServer.start()
        .add(DOMAIN, "TXT", "\"v=spf1 ip4:127.0.0.1 -all\"")
        .add("_dmarc." + DOMAIN, "TXT", "\"v=DMARC1; p=reject\"")
        .add("load._domainkey." + DOMAIN, "TXT", String.join(" ", strings));
  }

  private List<byte[]> signed(List<byte[]> messages) {
    ActorSystem system = ActorSystem.create("signing");
    try {
      return messages.stream()
          .map(ByteString::fromArray)
          .map(message -> signature(message, system).concat(message).toArray())
          .toList();
    } finally {
      system.terminate();
    }
  }

  private ByteString signature(ByteString message, ActorSystem system) {
    return DkimSigner.sign(
            List.of(new SigningKey(DOMAIN, "load", DkimAlgorithm.RSA_SHA256, key.getPrivate())),
            Instant.now(),
            Source.single(message),
            Materializer.matFromSystem(system))
        .toCompletableFuture()
        .join()
        .orElseThrow();
  }
}
