package dev.staffetta.load;

import java.io.IOException;
import java.time.Duration;

/** A logged-in IMAP session whose commands are measured. */
final class TimedImapSession implements AutoCloseable {
  private final ComparedServer server;
  private final LightweightImapClient imap;

  TimedImapSession(ComparedServer server, String account) throws IOException {
    this.server = server;
    TargetServer target = server.target();
    imap = new LightweightImapClient(target.imap(0), ComparedServer.REPLY_TIMEOUT);
    try {
      imap.ok("LOGIN " + target.login(account) + " " + target.password());
    } catch (IOException e) {
      imap.close();
      throw e;
    }
  }

  /** Runs a command without measuring it. */
  void ok(String command) throws IOException {
    imap.ok(command);
  }

  /** Fails unless the selected mailbox has at least this many messages. */
  void requireMessages(int count) throws IOException {
    imap.ok("FETCH " + count + " (UID)");
  }

  Round once(String command) throws IOException {
    return repeat(command, Duration.ZERO);
  }

  /** Runs a command at least once, and again until the time is over. */
  Round repeat(String command, Duration duration) throws IOException {
    Latencies latencies = new Latencies();
    long bytes = 0;
    Round.Meter meter = new Round.Meter(server);
    do {
      long before = System.nanoTime();
      bytes += imap.ok(command);
      latencies.add(System.nanoTime() - before);
    } while (!meter.hasRun(duration));
    return meter.read(latencies, bytes);
  }

  @Override
  public void close() throws IOException {
    imap.close();
  }
}
