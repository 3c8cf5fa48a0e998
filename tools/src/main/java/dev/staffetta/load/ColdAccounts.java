package dev.staffetta.load;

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
record ColdAccounts(Operation operation, List<String> accounts, int messagesEach)
    implements Procedure {

  private static final Duration IDLE_TIMEOUT = Duration.ofMillis(150);

  static final List<String> SETTINGS =
      List.of(
          "staffetta.accounts.idle-timeout = " + IDLE_TIMEOUT.toMillis() + "ms",
          "staffetta.mailboxes.idle-timeout = " + IDLE_TIMEOUT.toMillis() + "ms");

  /** Long enough for a mailbox and then its account to passivate. */
  private static final Duration UNTIL_PASSIVATED = IDLE_TIMEOUT.multipliedBy(2).plusMillis(50);

  enum Operation {
    /** One message each, over a connection that stays open. */
    DELIVER,
    /** Connect, log in, LIST, SELECT, fetch the newest 30 flags and the newest message, log out. */
    POLL
  }

  @Override
  public List<String> coldAccounts() {
    return accounts;
  }

  /** Fills the accounts, unless an earlier row has. */
  @Override
  public void prepare(ComparedServer server) throws Exception {
    try (ImapClient imap = ImapLoad.connect(server.target(), accounts.get(0), 0)) {
      if (ImapLoad.count(imap, "INBOX") > 0) {
        return;
      }
    }
    CopyFiller.fill(
        server.target().imap(0),
        accounts,
        server.target().password(),
        IntStream.range(0, accounts.size())
            .mapToObj(i -> AgedAccount.inboxOnly(messagesEach - 1, i))
            .toList());
    MailboxFiller.deliver(server, accounts, 1);
    // Dovecot updates its index when it first opens a mailbox.
    poll(server);
  }

  @Override
  public List<List<Round>> measure(ComparedServers servers, Timing timing) throws Exception {
    for (ComparedServer server : servers.all()) {
      repeat(server, server.warmUp(timing.warmUp()));
    }
    return servers.alternate(timing, (server, round) -> repeat(server, timing.round()));
  }

  Round repeat(ComparedServer server, Duration duration) throws Exception {
    List<Round> passes = new ArrayList<>();
    Round.Meter meter = new Round.Meter(server);
    do {
      passes.add(visitAll(server));
    } while (!meter.hasRun(duration));
    return Round.sum(passes);
  }

  Round visitAll(ComparedServer server) throws Exception {
    Round.Meter meter = new Round.Meter(server);
    Latencies latencies = operation == Operation.POLL ? poll(server) : deliver(server);
    server.awaitEmptyQueue();
    Round timed = meter.read(latencies, 0);
    // Passivation is part of the CPU time, but not of the elapsed time.
    Thread.sleep(UNTIL_PASSIVATED.toMillis());
    return timed.withCpuMillis(meter.read(latencies, 0).cpuMillis());
  }

  private Latencies poll(ComparedServer server) throws IOException {
    TargetServer target = server.target();
    Latencies latencies = new Latencies();
    for (int i = 0; i < accounts.size(); i++) {
      long before = System.nanoTime();
      try (LightweightImapClient imap =
          new LightweightImapClient(target.imap(i), ComparedServer.REPLY_TIMEOUT)) {
        imap.ok("LOGIN " + accounts.get(i) + " " + target.password());
        if (imap.poll() < messagesEach) {
          throw new IOException(accounts.get(i) + " has fewer than " + messagesEach + " messages");
        }
        imap.ok("LOGOUT");
      }
      latencies.add(System.nanoTime() - before);
    }
    return latencies;
  }

  private Latencies deliver(ComparedServer server) throws IOException {
    MailSource mail = ComparisonRow.ORDINARY_MAIL.get();
    Latencies latencies = new Latencies();
    try (SmtpClient smtp = new SmtpClient(server.target().smtp(0), ComparedServer.REPLY_TIMEOUT)) {
      for (int i = 0; i < accounts.size(); i++) {
        long before = System.nanoTime();
        smtp.begin(CountedSmtpLoad.SENDER, List.of(accounts.get(i)));
        smtp.end(mail.message(i));
        latencies.add(System.nanoTime() - before);
      }
    }
    return latencies;
  }
}
