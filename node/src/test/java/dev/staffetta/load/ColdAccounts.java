package dev.staffetta.load;

import dev.staffetta.client.SmtpClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One operation on each of many accounts that have mail but are not in memory. The server is
 * restarted, and then warmed up with other accounts, so that the JIT is not what is measured.
 *
 * @param accounts a quarter of them for the warm-up, and a quarter for each round
 */
record ColdAccounts(Operation operation, List<String> accounts, int messagesEach)
    implements Procedure {
  enum Operation {
    /** One message each, over one connection. */
    DELIVER,
    /** Without the login. */
    SELECT
  }

  @Override
  public void prepare(ComparedServer server) throws Exception {
    MailboxFiller.deliver(server, accounts, messagesEach);
    if (operation == Operation.SELECT) {
      // Dovecot moves new messages and updates its index when it first opens a Maildir.
      select(server, accounts);
    }
    server.restart();
  }

  @Override
  public List<List<Round>> measure(ComparedServers servers, Timing timing) throws Exception {
    for (ComparedServer server : servers.all()) {
      warmUp(server, server.warmUp(timing.warmUp()));
      run(server, ROUNDS);
    }
    return servers.alternate(timing, this::run);
  }

  private void warmUp(ComparedServer server, Duration duration) throws Exception {
    if (operation == Operation.SELECT) {
      try (TimedImapSession imap =
          new TimedImapSession(server, accounts.get(accounts.size() - 1))) {
        imap.repeat("SELECT INBOX", duration);
      }
    } else {
      new SmtpDeliveryWorkload(
              1, ComparisonRow.ORDINARY_MAIL, SmtpDeliveryWorkload.Latency.FROM_DOT)
          .run(server, duration);
    }
  }

  private Round run(ComparedServer server, int round) throws IOException, InterruptedException {
    int count = accounts.size() / (ROUNDS + 1);
    List<String> cold = accounts.subList(round * count, (round + 1) * count);
    return operation == Operation.SELECT ? select(server, cold) : deliver(server, cold);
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

  private static Round deliver(ComparedServer server, List<String> cold)
      throws IOException, InterruptedException {
    MailSource mail = ComparisonRow.ORDINARY_MAIL.get();
    Latencies latencies = new Latencies();
    try (SmtpClient smtp = new SmtpClient(server.target().smtp(0), ComparedServer.REPLY_TIMEOUT)) {
      Round.Meter meter = new Round.Meter(server);
      for (int i = 0; i < cold.size(); i++) {
        long before = System.nanoTime();
        smtp.begin(CountedSmtpLoad.SENDER, List.of(cold.get(i)));
        smtp.end(mail.message(i));
        latencies.add(System.nanoTime() - before);
      }
      server.awaitEmptyQueue();
      return meter.read(latencies, 0);
    }
  }
}
