package dev.staffetta.load;

import java.io.IOException;
import java.time.Duration;

/** Repeats one IMAP command on a mailbox of a given size. */
record ImapReadWorkload(String command, int messages, int textBytes) implements Workload {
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
  public Round run(ComparedServer server, Duration duration) throws IOException {
    try (TimedImapSession imap = new TimedImapSession(server, BenchmarkAccounts.READER)) {
      imap.ok("SELECT INBOX");
      return imap.repeat(command, duration);
    }
  }
}
