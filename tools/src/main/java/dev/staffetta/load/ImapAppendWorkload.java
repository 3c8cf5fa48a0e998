package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import java.io.IOException;
import java.time.Duration;

/** One IMAP client appends messages sequentially. */
record ImapAppendWorkload(int textBytes) implements Workload {
  @Override
  public Round run(ComparedServer server, Duration duration) throws IOException {
    try (ImapClient imap = ImapLoad.connect(server.target(), BenchmarkAccounts.WRITER, 0)) {
      byte[] message = TypicalMailGenerator.numbered(1, textBytes);
      Latencies latencies = new Latencies();
      Round.Meter meter = new Round.Meter(server);
      do {
        long before = System.nanoTime();
        imap.append("INBOX", "\\Seen", message);
        latencies.add(System.nanoTime() - before);
      } while (!meter.hasRun(duration));
      return meter.read(latencies, (long) latencies.count() * message.length);
    }
  }
}
