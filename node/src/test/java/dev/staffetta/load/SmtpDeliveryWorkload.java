package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Sends mail to many accounts by SMTP, until all of it is in their mailboxes. */
record SmtpDeliveryWorkload(int connections, int textBytes) implements Workload {
  private static final Duration ARRIVE_WITHIN = Duration.ofMinutes(5);

  @Override
  public Done run(ComparedServer server, Duration duration) throws Exception {
    TargetServer target = server.target().with(BenchmarkAccounts.RECIPIENTS);
    List<ImapClient> readers = new ArrayList<>();
    try {
      for (String account : target.accounts()) {
        readers.add(ImapLoad.connect(target, account, 0));
      }
      byte[] message = TypicalMailGenerator.numbered(1, textBytes);
      long before = count(readers);
      long cpuBefore = server.cpuMillis();
      long began = System.nanoTime();
      int sent =
          SmtpLoad.run(target, connections, readers.size(), message, duration).latencies().count();
      Done done;
      do {
        if (System.nanoTime() - began > duration.plus(ARRIVE_WITHIN).toNanos()) {
          throw new IOException(server.name() + " has not delivered all within " + ARRIVE_WITHIN);
        }
        do {
          TimeUnit.MILLISECONDS.sleep(5);
        } while (!server.isQueueEmpty());
        done = new Done(sent, System.nanoTime() - began, server.cpuMillis() - cpuBefore);
      } while (count(readers) - before < sent);
      return done;
    } finally {
      for (ImapClient reader : readers) {
        reader.close();
      }
    }
  }

  private static long count(List<ImapClient> readers) throws IOException {
    long count = 0;
    for (ImapClient reader : readers) {
      count += ImapLoad.count(reader, "INBOX");
    }
    return count;
  }
}
