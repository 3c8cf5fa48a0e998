package dev.staffetta.load;

import com.google.common.collect.Lists;
import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import dev.staffetta.load.aged.AgedAccount;
import dev.staffetta.load.aged.CopyFiller;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One operation on each of many accounts that have mail but are not in memory.
 *
 * <p>Staffetta runs with {@link #SETTINGS}, so the warm-up also finds its accounts passivated, and
 * the JIT has compiled recovery and passivation as on a server that has run for a day.
 */
record ColdAccounts(
    Operation operation, int clients, List<String> accounts, int messagesEach, boolean isAged)
    implements Procedure {

  private static final int ACCOUNTS_PER_PASS = 250;
  private static final Duration IDLE_TIMEOUT = Duration.ofMillis(150);

  static final List<String> SETTINGS =
      List.of(
          "staffetta.accounts.idle-timeout = " + IDLE_TIMEOUT.toMillis() + "ms",
          "staffetta.mailboxes.idle-timeout = " + IDLE_TIMEOUT.toMillis() + "ms");

  /** Long enough for a mailbox and then its account to passivate. */
  private static final Duration UNTIL_PASSIVATED = IDLE_TIMEOUT.multipliedBy(2).plusMillis(50);

  enum Operation {
    /** One message each, over connections that stay open. */
    DELIVER,
    /** Connect, log in, LIST, SELECT, fetch the newest 30 flags and the newest message, log out. */
    POLL,
    /** Without the login. */
    SELECT
  }

  /** Fills the accounts, unless an earlier row has. */
  @Override
  public void prepare(ComparedServer server) throws Exception {
    try (ImapClient imap = ImapLoad.connect(server.target(), accounts.get(0), 0)) {
      if (ImapLoad.count(imap, "INBOX") > 0) {
        return;
      }
    }
    if (isAged) {
      CopyFiller.fill(
          server.target().imap(0),
          accounts,
          server.target().password(),
          IntStream.range(0, accounts.size())
              .mapToObj(i -> AgedAccount.inboxOnly(messagesEach - 1, i))
              .toList());
    }
    MailboxFiller.deliver(server, accounts, isAged ? 1 : messagesEach);
    // Dovecot updates its index when it first opens a mailbox.
    Parallel.run(clients, client -> poll(server, accounts, client));
  }

  @Override
  public List<List<Round>> measure(ComparedServers servers, Timing timing) throws Exception {
    for (ComparedServer server : servers.all()) {
      repeat(server, server.warmUp(timing.warmUp()));
    }
    return servers.alternate(timing, (server, round) -> repeat(server, timing.round()));
  }

  private Round repeat(ComparedServer server, Duration duration) throws Exception {
    List<List<String>> groups = Lists.partition(accounts, ACCOUNTS_PER_PASS);
    List<Round> passes = new ArrayList<>();
    Round.Meter meter = new Round.Meter(server);
    do {
      passes.add(run(server, groups.get(passes.size() % groups.size())));
    } while (!meter.hasRun(duration));
    return Round.sum(passes);
  }

  private Round run(ComparedServer server, List<String> cold) throws Exception {
    if (operation == Operation.SELECT) {
      Round selects = select(server, cold);
      Thread.sleep(UNTIL_PASSIVATED.toMillis());
      return selects;
    }
    Round.Meter meter = new Round.Meter(server);
    Latencies latencies =
        Latencies.join(
            Parallel.run(
                clients,
                client ->
                    operation == Operation.POLL
                        ? poll(server, cold, client)
                        : deliver(server, cold, client)));
    server.awaitEmptyQueue();
    Round timed = meter.read(latencies, 0);
    // Passivation is part of the CPU time, but not of the elapsed time.
    Thread.sleep(UNTIL_PASSIVATED.toMillis());
    return timed.withCpuMillis(meter.read(latencies, 0).cpuMillis());
  }

  private Round select(ComparedServer server, List<String> cold) throws IOException {
    List<Round> selects = new ArrayList<>();
    for (String account : cold) {
      try (TimedImapSession imap = new TimedImapSession(server, account)) {
        selects.add(imap.once("SELECT INBOX"));
        imap.requireMessages(messagesEach);
      }
    }
    return Round.sum(selects);
  }

  private Latencies poll(ComparedServer server, List<String> cold, int client) throws IOException {
    TargetServer target = server.target();
    Latencies latencies = new Latencies();
    for (int i = client; i < cold.size(); i += clients) {
      long before = System.nanoTime();
      try (LightweightImapClient imap =
          new LightweightImapClient(target.imap(i), ComparedServer.REPLY_TIMEOUT)) {
        imap.ok("LOGIN " + cold.get(i) + " " + target.password());
        if (imap.poll() < messagesEach) {
          throw new IOException(cold.get(i) + " has fewer than " + messagesEach + " messages");
        }
        imap.ok("LOGOUT");
      }
      latencies.add(System.nanoTime() - before);
    }
    return latencies;
  }

  private Latencies deliver(ComparedServer server, List<String> cold, int client)
      throws IOException {
    MailSource mail = ComparisonRow.ORDINARY_MAIL.get();
    Latencies latencies = new Latencies();
    try (SmtpClient smtp =
        new SmtpClient(server.target().smtp(client), ComparedServer.REPLY_TIMEOUT)) {
      for (int i = client; i < cold.size(); i += clients) {
        long before = System.nanoTime();
        smtp.begin(CountedSmtpLoad.SENDER, List.of(cold.get(i)));
        smtp.end(mail.message(i));
        latencies.add(System.nanoTime() - before);
      }
    }
    return latencies;
  }
}
