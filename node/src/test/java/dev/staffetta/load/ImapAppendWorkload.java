package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import java.io.IOException;
import java.time.Duration;

/** One client stores messages by IMAP, each when the one before is there. */
record ImapAppendWorkload(int textBytes) implements Workload {
  @Override
  public Done run(ComparedServer server, Duration duration) throws IOException {
    try (ImapClient imap = ImapLoad.connect(server.target(), BenchmarkAccounts.WRITER, 0)) {
      byte[] message = TypicalMailGenerator.numbered(1, textBytes);
      long cpuBefore = server.cpuMillis();
      long began = System.nanoTime();
      long count = 0;
      while (System.nanoTime() - began < duration.toNanos()) {
        imap.append("INBOX", "\\Seen", message);
        count++;
      }
      return new Done(count, System.nanoTime() - began, server.cpuMillis() - cpuBefore);
    }
  }
}
