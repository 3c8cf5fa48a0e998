package dev.staffetta.load;

import dev.staffetta.process.ServerProcessStats;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;

/** The number and cost of the messages that a server accepted, summed over its turns. */
final class AcceptedMailStats {
  /** The metric of the bytes that a node has written to its Raft logs. */
  static final String LOG_BYTES = "staffetta_store_written_bytes_total";

  private static final int CONNECTIONS = 8;

  private long messageCount;
  private double seconds;
  private long cpuMillis;
  private double logBytes;

  /** Sends to all accounts for one turn, and returns the number of messages. */
  long send(ServerProcessStats server, TargetServer to, List<byte[]> messages, Duration time)
      throws Exception {
    long before = server.cpuMillis();
    SmtpLoad.Measured measured =
        SmtpLoad.run(to, CONNECTIONS, to.accounts().size(), messages, time);
    messageCount += measured.latencies().count();
    seconds += measured.elapsed().toNanos() / 1e9;
    cpuMillis += server.cpuMillis() - before;
    return measured.latencies().count();
  }

  void logged(double bytes) {
    logBytes += bytes;
  }

  private double rate() {
    return messageCount / seconds;
  }

  private double cpu() {
    return (double) cpuMillis / Math.max(1, messageCount);
  }

  private long log() {
    return (long) logBytes / Math.max(1, messageCount);
  }

  /** Prints these figures beside those of the baseline without the measured feature. */
  void reportBeside(AcceptedMailStats without, String what, BiConsumer<String, String> print) {
    print.accept("accepted, 4 KB, without " + what, without.toString());
    print.accept("accepted, 4 KB, with " + what, toString());
    print.accept(
        "with " + what,
        String.format(
            Locale.ROOT,
            "%.2f times as many, %.2f ms of processor more each",
            rate() / without.rate(),
            cpu() - without.cpu()));
  }

  void reportLogBeside(AcceptedMailStats without, String what, BiConsumer<String, String> print) {
    print.accept(
        "log with " + what,
        log() + " bytes each, " + (log() - without.log()) + " more than without");
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%.0f/s   processor %.2f ms each", rate(), cpu());
  }
}
