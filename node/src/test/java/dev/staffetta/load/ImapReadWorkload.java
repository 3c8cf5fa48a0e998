package dev.staffetta.load;

import java.io.IOException;
import java.time.Duration;

/** One IMAP command, again and again, on a mailbox that has so many messages. */
record ImapReadWorkload(String command, int messages, int textBytes) implements Workload {
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(5);
  private static final int FILLING_CONNECTIONS = 8;

  @Override
  public void prepare(ComparedServer server) throws Exception {
    ImapLoad.fill(
        server.target(),
        BenchmarkAccounts.READER,
        messages,
        FILLING_CONNECTIONS,
        number -> TypicalMailGenerator.numbered(number, textBytes));
  }

  @Override
  public Done run(ComparedServer server, Duration duration) throws IOException {
    TargetServer target = server.target();
    try (LightweightImapClient imap = new LightweightImapClient(target.imap(0), REPLY_TIMEOUT)) {
      imap.ok("LOGIN " + target.login(BenchmarkAccounts.READER) + " " + target.password());
      imap.ok("SELECT INBOX");
      long cpuBefore = server.cpuMillis();
      long began = System.nanoTime();
      long count = 0;
      while (System.nanoTime() - began < duration.toNanos()) {
        imap.ok(command);
        count++;
      }
      return new Done(count, System.nanoTime() - began, server.cpuMillis() - cpuBefore);
    }
  }
}
