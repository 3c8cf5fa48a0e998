package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.config.StoreSettings;
import dev.staffetta.relay.route.ZoneServer;
import dev.staffetta.store.keys.PartitionHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * What learning costs. One server has readers who taught what junk is, and a domain where nobody
 * did, for which nothing is judged or learnt. They get the same mail in short turns: a difference
 * of a tenth is less than that between two processes, or two minutes.
 *
 * @param nodes of a local cluster; 0: one server on free ports
 * @param textBytes of each mail's 4 KB
 */
record SpamTrainingBenchmark(
    Path data,
    int nodes,
    List<String> accounts,
    int textBytes,
    String javaOptions,
    BiConsumer<String, String> print) {
  private static final int ROUNDS = 4;

  /** As a node has them unless it is told otherwise. */
  private static final int PARTITIONS = StoreSettings.DEFAULT_PARTITIONS;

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

  void run(Duration warmUp, Duration duration) throws Exception {
    SigningDomain sender = new SigningDomain();
    List<byte[]> messages =
        sender.signed(
            IntStream.range(0, VARIED)
                .mapToObj(n -> ZipfMailGenerator.numbered(n, n % JUNK_ONE_IN == 0, textBytes))
                .toList());
    try (ZoneServer zone = sender.zone();
        StaffettaServer server =
            StaffettaServer.start(
                Files.createDirectories(data),
                nodes,
                accounts,
                javaOptions + " -Dstaffetta.relay.dns.servers.0=" + zone.setting())) {
      TargetServer taught = server.target();
      TargetServer untaught = taught.with(twins());
      server.administer("domain", "add", UNTAUGHT);
      server.administer("account", "import", untaught.accountsFile(data).toString());
      teach(taught, textBytes);
      Turns turns = new Turns(server, untaught, taught, messages);
      // The log is counted while the node warms up: at first there is most to be learnt.
      AcceptedMailStats firstWithout = new AcceptedMailStats();
      AcceptedMailStats firstWith = new AcceptedMailStats();
      turns.take(warmUp.dividedBy(2), TURN_FOR_LOG, firstWithout, firstWith);
      AcceptedMailStats without = new AcceptedMailStats();
      AcceptedMailStats with = new AcceptedMailStats();
      turns.take(duration.multipliedBy(ROUNDS), TURN, without, with);
      with.reportBeside(without, "learning", print);
      firstWith.reportLogBeside(firstWithout, "learning", print);
      print.accept("of the first reader's mail, taken for junk", junkOf(taught));
    }
  }

  /**
   * For each reader an account of the other domain in his partition: how accounts lie decides how
   * many mails share an entry of the log, and that alone makes two domains differ by some
   * hundredths.
   */
  private List<String> twins() {
    List<String> twins = new ArrayList<>();
    for (String reader : accounts) {
      twins.add(
          IntStream.iterate(1, n -> n + 1)
              .mapToObj(n -> "user" + n + "@" + UNTAUGHT)
              .filter(twin -> !twins.contains(twin))
              .filter(
                  twin ->
                      PartitionHash.of(twin, PARTITIONS) == PartitionHash.of(reader, PARTITIONS))
              .findFirst()
              .orElseThrow());
    }
    return twins;
  }

  /** Two domains get mail in turns, each going on where it was. */
  private static final class Turns {
    private final StaffettaServer server;
    private final List<TargetServer> domains;
    private final List<byte[]> messages;
    private final long[] sent = new long[2];

    Turns(StaffettaServer server, TargetServer one, TargetServer other, List<byte[]> messages) {
      this.server = server;
      this.domains = List.of(one, other);
      this.messages = messages;
    }

    void take(Duration each, Duration turn, AcceptedMailStats ofOne, AcceptedMailStats ofOther)
        throws Exception {
      for (long i = 0; i < each.dividedBy(turn); i++) {
        take(0, turn, ofOne);
        take(1, turn, ofOther);
      }
    }

    private void take(int domain, Duration turn, AcceptedMailStats sum) throws Exception {
      TargetServer to = domains.get(domain);
      int readers = to.accounts().size();
      List<byte[]> next = new ArrayList<>(messages);
      // By whole rounds of the readers, as each turn begins with the first.
      Collections.rotate(next, -(int) (sent[domain] / readers * readers % next.size()));
      boolean countsLog = turn.equals(TURN_FOR_LOG);
      double logBefore = countsLog ? server.metric(AcceptedMailStats.LOG_BYTES) : 0;
      sent[domain] += sum.send(server.processes(), to, next, turn);
      if (countsLog) {
        sum.logged(server.metric(AcceptedMailStats.LOG_BYTES) - logBefore);
      }
    }
  }

  /** Each reader moves junk away, as most do; what is good the filter finds out by itself. */
  private static void teach(TargetServer readers, int textBytes) throws IOException {
    int number = VARIED;
    for (String account : readers.accounts()) {
      try (ImapClient imap = ImapLoad.connect(readers, account, 0)) {
        for (int i = 0; i < TAUGHT; i++) {
          imap.append("INBOX", "", ZipfMailGenerator.numbered(number++, true, textBytes));
        }
        imap.ok("SELECT INBOX");
        imap.ok("MOVE 1:* Junk");
      }
    }
  }

  private static String junkOf(TargetServer readers) throws IOException {
    try (ImapClient imap = ImapLoad.connect(readers, readers.accounts().get(0), 0)) {
      int junk = ImapLoad.count(imap, "Junk") - TAUGHT;
      return junk
          + " of "
          + (junk + ImapLoad.count(imap, "INBOX"))
          + "; one in "
          + JUNK_ONE_IN
          + " is";
    }
  }
}
