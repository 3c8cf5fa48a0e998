package dev.staffetta.load.features;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.LightweightDavClient;
import dev.staffetta.client.ManageSieveClient;
import dev.staffetta.load.Parallel;
import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.load.aged.ImportFiller;
import dev.staffetta.process.ServerProcess;
import dev.staffetta.web.WebClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A domain whose main account has a multiple of each kind of data.
 *
 * @param scale the multiple
 */
record Customer(
    ServerProcess node, int sievePort, int scale, WebClient web, LightweightDavClient dav) {
  static final String PASSWORD = "secret-of-the-features";
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  static final Instant FIRST_EVENT = Instant.parse("2030-06-01T00:00:00Z");

  static final int MESSAGES = 7_000;
  static final int FOLDERS = 130;
  static final int CARDS_AND_EVENTS = 300;
  static final int RULES = 70;
  static final int ACCOUNTS = 700;

  /** Takes a node that has started once. */
  static Customer of(ServerProcess node, int sievePort, int scale) throws IOException {
    String owner = "owner@" + domain(scale);
    int port = node.ports().web();
    return new Customer(
        node,
        sievePort,
        scale,
        WebClient.of(port, node.directory(), owner, PASSWORD),
        LightweightDavClient.ofNode(port, node.directory().resolve(node.name()), PASSWORD)
            .as(owner));
  }

  private static String domain(int scale) {
    return "scale" + scale + ".example.com";
  }

  String domain() {
    return domain(scale);
  }

  String owner() {
    return dav.user();
  }

  String addressBook() {
    return "/dav/addressbooks/" + owner() + "/people/";
  }

  String calendar() {
    return "/dav/calendars/" + owner() + "/work/";
  }

  /** A Sieve script, none of whose rules match. */
  String script() {
    return IntStream.range(0, RULES * scale)
        .mapToObj(
            "if address :is \"from\" \"list%d@example.org\" { fileinto \"Folder0\"; }"::formatted)
        .collect(Collectors.joining("\r\n", "require \"fileinto\";\r\n", "\r\n"));
  }

  ImapClient imap() throws IOException {
    ImapClient imap = new ImapClient(node.ports().imap(), TIMEOUT);
    imap.login(owner(), PASSWORD);
    return imap;
  }

  ManageSieveClient sieve() throws IOException {
    ManageSieveClient sieve = new ManageSieveClient(sievePort, TIMEOUT);
    sieve.login(owner(), PASSWORD);
    return sieve;
  }

  void fill() throws Exception {
    List<String> accounts =
        IntStream.rangeClosed(0, ACCOUNTS * scale)
            .mapToObj(i -> (i == 0 ? owner() : "user" + i + "@" + domain()) + "," + PASSWORD)
            .toList();
    Path file = Files.write(node.directory().resolve("accounts.csv"), accounts);
    node.administer("", "account", "import", "--make-domains", file.toString());
    ImportFiller.fill(node.adminClient().migration(owner()), AgedAccount.of(MESSAGES * scale, 7));
    try (ImapClient imap = imap();
        ManageSieveClient sieve = sieve()) {
      for (int i = 0; i < FOLDERS * scale; i++) {
        imap.ok("CREATE Clients/Region" + i % 7 + "/Client" + i);
      }
      sieve.activate("rules", script());
    }
    dav.createCollection(addressBook(), false, "People");
    dav.createCollection(calendar(), true, "Work");
    Parallel.forEach(CARDS_AND_EVENTS * scale, 3, this::putCardAndEvent);
  }

  /** Every tenth event recurs. */
  private void putCardAndEvent(int number) throws IOException, InterruptedException {
    String uid = "item" + number;
    Instant start = FIRST_EVENT.minus(Duration.ofHours(7L * number));
    String[] rule = number % 10 == 0 ? new String[] {"RRULE:FREQ=WEEKLY;COUNT=20"} : new String[0];
    dav.send("PUT", addressBook() + uid + ".vcf", LightweightDavClient.card(uid, "A client")).ok();
    dav.send("PUT", calendar() + uid + ".ics", LightweightDavClient.event(uid, start, rule)).ok();
  }
}
