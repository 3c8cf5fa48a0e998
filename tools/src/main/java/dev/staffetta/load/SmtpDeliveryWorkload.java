package dev.staffetta.load;

import dev.staffetta.client.ImapClient;
import dev.staffetta.client.SmtpClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Sends mail to many accounts by SMTP, until all of it is in their mailboxes. */
record SmtpDeliveryWorkload(int connections, Supplier<MailSource> mail, Latency latency)
    implements Workload {
  private static final Duration ARRIVE_WITHIN = Duration.ofMinutes(5);

  /** From where the latency is measured. It ends with the reply to the final dot. */
  enum Latency {
    FROM_MAIL_COMMAND,
    /** From the write that ends with the dot; for messages that fit one write. */
    FROM_DOT
  }

  @Override
  public Round run(ComparedServer server, Duration duration) throws Exception {
    TargetServer target = server.target().with(BenchmarkAccounts.RECIPIENTS);
    List<ImapClient> readers = new ArrayList<>();
    try {
      for (String account : target.accounts()) {
        readers.add(ImapLoad.connect(target, account, 0));
      }
      MailSource source = mail.get();
      long before = count(readers);
      Round.Meter meter = new Round.Meter(server);
      Load load = new Load(target, source, meter, duration);
      Latencies latencies = Latencies.join(Parallel.run(connections, c -> load.send(c, latency)));
      Round round;
      do {
        server.awaitEmptyQueue();
        if (meter.hasRun(duration.plus(ARRIVE_WITHIN))) {
          throw new IOException("not all messages were delivered within " + ARRIVE_WITHIN);
        }
        round = meter.read(latencies, load.bytes.get());
      } while (count(readers) - before < latencies.count());
      return round;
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

  /** The messages of one round, which all connections take from. */
  private static final class Load {
    private final TargetServer target;
    private final MailSource source;
    private final Round.Meter meter;
    private final Duration duration;
    private final AtomicLong bytes = new AtomicLong();

    /** Guarded by this. */
    private int nextIndex;

    Load(TargetServer target, MailSource source, Round.Meter meter, Duration duration) {
      this.target = target;
      this.source = source;
      this.meter = meter;
      this.duration = duration;
    }

    Latencies send(int connection, Latency latency) throws IOException {
      Latencies latencies = new Latencies();
      List<String> accounts = target.accounts();
      try (SmtpClient smtp =
          new SmtpClient(target.smtp(connection), ComparedServer.REPLY_TIMEOUT)) {
        for (OptionalInt next = take(); next.isPresent(); next = take()) {
          List<ByteBuffer> message = source.message(next.getAsInt());
          long began = System.nanoTime();
          smtp.begin(
              CountedSmtpLoad.SENDER, List.of(accounts.get(next.getAsInt() % accounts.size())));
          long from = latency == Latency.FROM_DOT ? System.nanoTime() : began;
          smtp.end(message);
          latencies.add(System.nanoTime() - from);
          bytes.addAndGet(MailSource.sizeInBytes(message));
        }
      }
      return latencies;
    }

    /** The next position; none once the time is over and a cycle of sizes is complete. */
    private synchronized OptionalInt take() {
      if (nextIndex > 0 && nextIndex % source.cycleLength() == 0 && meter.hasRun(duration)) {
        return OptionalInt.empty();
      }
      return OptionalInt.of(nextIndex++);
    }
  }
}
