package dev.staffetta.released;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.process.ClusterProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/**
 * Makes a data directory with something of everything that is stored, and a list of it, {@code
 * listed.json}. {@code node/src/test/released/make-data} packs one for {@link StoredDataIT}.
 */
final class StoredDataMaker {
  static final String PASSWORD = "testpass-Staffetta-1";

  /** Outbound mail stays queued, because the name server does not exist. */
  private static final String SETTINGS =
      "staffetta.relay { dns.servers = [\"127.0.0.1:9\"], tls.mta-sts.enabled = false }\n";

  private static final List<String> COMMANDS =
      List.of(
          "account list",
          "account quota user3@example.com",
          "alias list",
          "domain dkim example.com --list",
          "domain list");
  private static final int ACCOUNTS = 4;
  private static final int RECEIVED = 60;
  private static final int APPENDED = 30;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("dd-MMM-yyyy HH:mm:ss Z", Locale.ENGLISH);

  private StoredDataMaker() {}

  /** The arguments are a new directory and the number of nodes. */
  public static void main(String[] arguments) throws Exception {
    make(Path.of(arguments[0]).toAbsolutePath(), Integer.parseInt(arguments[1]));
  }

  static void make(Path data, int nodes) throws Exception {
    Files.createDirectories(data);
    Files.writeString(data.resolve("staffetta.conf"), SETTINGS);
    ObjectNode listed = new ObjectMapper().createObjectNode();
    listed.put("nodes", nodes);
    try (ClusterProcess cluster = new ClusterProcess(data, nodes)) {
      cluster.start();
      administer(cluster);
      deliver(cluster);
      for (int user = 1; user <= ACCOUNTS; user++) {
        sort(cluster.ports(143).get(0), user(user));
      }
      list(cluster, listed.putObject("content"));
    }
    Files.writeString(data.resolve("listed.json"), listed.toPrettyString());
  }

  private static String user(int number) {
    return "user" + number + "@example.com";
  }

  private static void administer(ClusterProcess cluster) throws Exception {
    for (int user = 1; user <= ACCOUNTS; user++) {
      cluster.administer(PASSWORD + "\n", "account", "add", user(user), "--password-stdin");
    }
    cluster.administer("", "domain", "add", "example.org");
    cluster.administer("", "account", "quota", user(3), "5G");
    cluster.administer("", "alias", "add", "info@example.com", user(1), user(2));
    cluster.administer("", "domain", "dkim", "example.com", "--selector", "old");
  }

  private static void deliver(ClusterProcess cluster) throws IOException {
    try (SmtpClient smtp = new SmtpClient(cluster.ports(25).get(0), TIMEOUT)) {
      for (int number = 1; number <= RECEIVED; number++) {
        // Vary the size: small and large contents are stored differently.
        String body = "A line of message " + number + ".\r\n";
        smtp.send(
            "stranger@elsewhere.example",
            List.of(number % 4 == 0 ? "info@example.com" : user(1 + number % ACCOUNTS)),
            mail("Message " + number, body.repeat(number * number)));
      }
    }
    try (SmtpClient smtp = new SmtpClient(cluster.ports(587).get(0), TIMEOUT)) {
      smtp.login(user(1), PASSWORD);
      for (int number = 1; number <= 5; number++) {
        smtp.send(
            user(1),
            List.of("somebody@elsewhere.invalid"),
            mail("It waits " + number, "For a name server.\r\n"));
      }
    }
  }

  private static byte[] mail(String subject, String body) {
    return ("From: " + user(1) + "\r\nSubject: " + subject + "\r\n\r\n" + body)
        .getBytes(StandardCharsets.US_ASCII);
  }

  /** Folders, flags, keywords, dates, copies, moves, removals, subscriptions. */
  private static void sort(int port, String user) throws IOException {
    try (ImapClient imap = new ImapClient(port, TIMEOUT)) {
      imap.login(user, PASSWORD);
      for (String folder : List.of("Work", "\"Work/2025 &AOg-\"", "Older")) {
        imap.ok("CREATE " + folder);
      }
      imap.ok("SUBSCRIBE Work");
      imap.ok("UNSUBSCRIBE Trash");
      for (int number = 1; number <= APPENDED; number++) {
        Instant date = Instant.ofEpochSecond(1_700_000_000L + 86_400L * number);
        imap.append(
            "\"Work/2025 &AOg-\"",
            "\\Seen $Forwarded todo" + number % 3,
            DATE.format(date.atOffset(ZoneOffset.UTC)),
            mail("Appended " + number, "x".repeat(70 * number) + "\r\n"));
      }
      imap.ok("SELECT INBOX");
      imap.ok("STORE 1:5 +FLAGS (\\Seen \\Flagged)");
      imap.ok("COPY 2:4 Work");
      imap.ok("MOVE 6:8 Older");
      imap.ok("STORE 3 +FLAGS (\\Deleted)");
      imap.ok("EXPUNGE");
    }
  }

  private static void list(ClusterProcess cluster, ObjectNode content) throws Exception {
    for (int user = 1; user <= ACCOUNTS; user++) {
      content.set("user" + user, MailListing.of(cluster.ports(143).get(0), user(user), PASSWORD));
    }
    for (String command : COMMANDS) {
      content.put(command, cluster.administer("", command.split(" ")));
    }
    StoredDataIT.waiting(cluster).forEach(content.putArray("queue")::add);
  }
}
