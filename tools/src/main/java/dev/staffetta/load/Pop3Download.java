package dev.staffetta.load;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Several users at once log in, fetch all their mail by POP3, delete it and log out. */
final class Pop3Download {
  private Pop3Download() {}

  /** One download. The latencies are those of RETR. */
  static Round run(ComparedServer server, int messagesEach) throws Exception {
    List<String> accounts = BenchmarkAccounts.COLLECTORS;
    AtomicLong bytes = new AtomicLong();
    Round.Meter meter = new Round.Meter(server);
    List<Latencies> latencies =
        Parallel.run(accounts.size(), i -> download(server, accounts.get(i), messagesEach, bytes));
    return meter.read(Latencies.join(latencies), bytes.get());
  }

  private static Latencies download(
      ComparedServer server, String account, int messages, AtomicLong bytes) throws IOException {
    TargetServer target = server.target();
    Latencies latencies = new Latencies();
    try (LightweightPop3Client pop3 =
        new LightweightPop3Client(server.pop3Port(), ComparedServer.REPLY_TIMEOUT)) {
      pop3.ok("USER " + target.login(account));
      pop3.ok("PASS " + target.password());
      String status = pop3.ok("STAT");
      if (!status.startsWith("+OK " + messages + " ")) {
        throw new IOException(account + " should have " + messages + " messages: " + status);
      }
      pop3.text("UIDL");
      for (int number = 1; number <= messages; number++) {
        long before = System.nanoTime();
        bytes.addAndGet(pop3.text("RETR " + number));
        latencies.add(System.nanoTime() - before);
        pop3.ok("DELE " + number);
      }
      pop3.ok("QUIT");
    }
    return latencies;
  }
}
