package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.ZipfMailGenerator;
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
 * Measures the cost of the spam models. One server has a domain of users with trained filters, and
 * a domain that has no model and gives no samples. Both get the signals that need no training, and
 * the same mail in short turns, because noise between processes or minutes exceeds the 10% to be
 * measured.
 *
 * @param nodes size of the local cluster; 0 for one server on free ports
 * @param textBytes how much of each 4 KB message is text
 */
record SpamTrainingBenchmark(
    Path data,
    int nodes,
    List<String> accounts,
    int textBytes,
    String javaOptions,
    BiConsumer<String, String> print) {
  private static final int ROUNDS = 4;

  /** The benchmark's nodes use the default. */
  private static final int PARTITIONS = StoreSettings.DEFAULT_PARTITIONS;

  /** The number of distinct messages; prime, so that each user gets all before any repeats. */
  private static final int VARIED = 4001;

  private static final int JUNK_ONE_IN = 9;
  private static final String UNTAUGHT = "example.org";

  /** Shorter than a LevelDB compaction, which would otherwise slow only one domain. */
  private static final Duration TURN = Duration.ofMillis(250);

  /** Longer than a node caches its metrics. */
  private static final Duration TURN_FOR_LOG = Duration.ofSeconds(1);

  /** Spam messages that each user moves to Junk. */
  private static final int SPAM_SAMPLES = 50;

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
                javaOptions
                    + " -Dstaffetta.relay.dns.servers.0="
                    + zone.setting()
                    + " -Dstaffetta.incoming.learning.not-shared.0="
                    + UNTAUGHT)) {
      TargetServer trained = server.target();
      TargetServer untaught = trained.with(twins());
      server.administer("domain", "add", UNTAUGHT);
      server.administer("account", "import", untaught.accountsFile(data).toString());
      train(trained, textBytes);
      Turns turns = new Turns(server, untaught, trained, messages);
      // Measure log bytes during the warm-up, when most training happens.
      AcceptedMailStats firstWithout = new AcceptedMailStats();
      AcceptedMailStats firstWith = new AcceptedMailStats();
      turns.take(warmUp.dividedBy(2), TURN_FOR_LOG, firstWithout, firstWith);
      AcceptedMailStats without = new AcceptedMailStats();
      AcceptedMailStats with = new AcceptedMailStats();
      turns.take(duration.multipliedBy(ROUNDS), TURN, without, with);
      with.reportBeside(without, "learning", print);
      firstWith.reportLogBeside(firstWithout, "learning", print);
      print.accept("of the first reader's mail, taken for junk", junkOf(trained));
    }
  }

  /**
   * For each trained user, an untrained account in the same partition. Placement decides how many
   * messages share a log entry, which alone changes results by a few percent.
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

  /** Sends to two domains alternately; each resumes where its last turn ended. */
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
      // Advance by a multiple of the user count, since each turn starts with the first user.
      Collections.rotate(next, -(int) (sent[domain] / readers * readers % next.size()));
      boolean countsLog = turn.equals(TURN_FOR_LOG);
      double logBefore = countsLog ? server.metric(AcceptedMailStats.LOG_BYTES) : 0;
      sent[domain] += sum.send(server.processes(), to, next, turn);
      if (countsLog) {
        sum.logged(server.metric(AcceptedMailStats.LOG_BYTES) - logBefore);
      }
    }
  }

  /**
   * Each user moves spam to Junk. The models are built during the warm-up, whose deliveries give
   * them their ham.
   */
  private static void train(TargetServer readers, int textBytes) throws IOException {
    int number = VARIED;
    for (String account : readers.accounts()) {
      try (ImapClient imap = ImapLoad.connect(readers, account, 0)) {
        for (int i = 0; i < SPAM_SAMPLES; i++) {
          imap.append("INBOX", "", ZipfMailGenerator.numbered(number++, true, textBytes));
        }
        imap.ok("SELECT INBOX");
        imap.ok("MOVE 1:* Junk");
      }
    }
  }

  private static String junkOf(TargetServer readers) throws IOException {
    try (ImapClient imap = ImapLoad.connect(readers, readers.accounts().get(0), 0)) {
      int junk = ImapLoad.count(imap, "Junk") - SPAM_SAMPLES;
      return junk
          + " of "
          + (junk + ImapLoad.count(imap, "INBOX"))
          + "; one in "
          + JUNK_ONE_IN
          + " is";
    }
  }
}
