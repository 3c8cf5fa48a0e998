package dev.staffetta.load.features;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.ManageSieveClient;
import dev.staffetta.client.Pop3Client;
import dev.staffetta.client.SmtpClient;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;

/** SMTP, IMAP, POP3 and ManageSieve. Each probe has its own connection and login. */
final class MailProbes {
  private static final String SELECT = "SELECT INBOX";

  private MailProbes() {}

  static List<Probe> all() {
    return List.of(
        new Probe("SMTP: deliver through the script", c -> deliver(c, List.of(c.owner()))),
        new Probe("SMTP: deliver to 10 or 100 accounts", c -> deliver(c, colleagues(c))),
        new Probe("SMTP: submit to a colleague", MailProbes::submit),
        imap("log in", "NOOP"),
        imap("LIST", "LIST \"\" *"),
        imap("LIST with STATUS", "LIST \"\" * RETURN (STATUS (MESSAGES UNSEEN))"),
        imap("LIST with sizes", "LIST \"\" * RETURN (STATUS (SIZE))"),
        imap("GETQUOTAROOT", "GETQUOTAROOT INBOX"),
        imap("all flags", SELECT, "UID FETCH 1:* (FLAGS)"),
        imap("all structures", SELECT, "UID FETCH 1:* (BODYSTRUCTURE)"),
        imap("SEARCH FROM", SELECT, "SEARCH RETURN (COUNT) FROM sender17@"),
        imap("SEARCH TEXT", SELECT, "SEARCH RETURN (COUNT) TEXT zeppelin"),
        imap("SORT by date", SELECT, "UID SORT (REVERSE DATE) UTF-8 ALL"),
        imap("SORT by subject", SELECT, "UID SORT (SUBJECT) UTF-8 ALL"),
        imap("THREAD", SELECT, "UID THREAD REFERENCES UTF-8 ALL"),
        imap(
            "flag and unflag all",
            SELECT,
            "STORE 1:* +FLAGS.SILENT (work)",
            "STORE 1:* -FLAGS.SILENT (work)"),
        imap(
            "copy a folder, delete it",
            "CREATE Copy",
            "SELECT Folder1",
            "COPY 1:* Copy",
            "DELETE Copy"),
        imap(
            "move a folder's mail and back",
            "SELECT Folder2",
            "MOVE 1:* Clients/Region0/Client0",
            "SELECT Clients/Region0/Client0",
            "MOVE 1:* Folder2"),
        imap("rename a tree and back", "RENAME Clients Former", "RENAME Former Clients"),
        imap("create and delete a folder", "CREATE New", "DELETE New"),
        new Probe("POP3: UIDL and the newest message", MailProbes::download),
        sieve("list and get", c -> List.of("LISTSCRIPTS", "GETSCRIPT \"rules\"")),
        sieve(
            "put",
            c -> List.of("PUTSCRIPT \"rules\" {" + c.script().length() + "+}\r\n" + c.script())));
  }

  private static Probe imap(String name, String... commands) {
    return new Probe(
        "IMAP: " + name,
        customer -> {
          try (ImapClient imap = customer.imap()) {
            for (String command : commands) {
              imap.ok(command);
            }
          }
        });
  }

  private static Probe sieve(String name, Function<Customer, List<String>> commands) {
    return new Probe(
        "ManageSieve: " + name,
        customer -> {
          try (ManageSieveClient sieve = customer.sieve()) {
            for (String command : commands.apply(customer)) {
              sieve.ok(command);
            }
          }
        });
  }

  private static List<String> colleagues(Customer customer) {
    return IntStream.rangeClosed(1, 10 * customer.scale())
        .mapToObj(i -> "user" + i + "@" + customer.domain())
        .toList();
  }

  private static void deliver(Customer customer, List<String> recipients) throws IOException {
    try (SmtpClient smtp = new SmtpClient(customer.node().ports().smtp(), Customer.TIMEOUT)) {
      smtp.send("friend@example.org", recipients, message("friend@example.org"));
    }
  }

  private static void submit(Customer customer) throws IOException {
    try (SmtpClient smtp = new SmtpClient(customer.node().ports().submission(), Customer.TIMEOUT)) {
      smtp.login(customer.owner(), Customer.PASSWORD);
      smtp.send(customer.owner(), colleagues(customer).subList(0, 1), message(customer.owner()));
    }
  }

  private static byte[] message(String from) {
    return "From: %s\r\nMessage-ID: <%s@example.org>\r\nSubject: Lunch\r\n\r\n%s"
        .formatted(from, UUID.randomUUID(), "Shall we meet at noon?\r\n".repeat(100))
        .getBytes(US_ASCII);
  }

  private static void download(Customer customer) throws IOException {
    try (Pop3Client pop3 = new Pop3Client(customer.node().ports().pop3(), Customer.TIMEOUT)) {
      pop3.login(customer.owner(), Customer.PASSWORD);
      pop3.retr(pop3.uidl().size());
      pop3.ok("QUIT");
    }
  }
}
