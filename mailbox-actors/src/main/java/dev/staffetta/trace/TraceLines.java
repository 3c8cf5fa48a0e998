package dev.staffetta.trace;

import dev.staffetta.model.DeliveryEvent;
import dev.staffetta.ports.MailTrace;
import java.util.Optional;

/** The stored form of an entry: a line of tab-separated fields, to which more may be appended. */
final class TraceLines {
  private static final int FIELDS = 13;

  /** Ends the fields, so that a line which a crash has cut off is recognized. */
  private static final String END = ".";

  private TraceLines() {}

  /** Without the node, which is the one that has the file. */
  static String format(MailTrace.Entry entry) {
    DeliveryEvent e = entry.event();
    return String.join(
            "\t",
            Long.toString(entry.timeMicros()),
            e.outcome().name(),
            e.client(),
            e.session(),
            e.submitter(),
            e.sender(),
            e.recipient(),
            e.account(),
            e.messageId(),
            e.id(),
            e.folder(),
            e.detail(),
            END)
        + "\n";
  }

  /** Empty: the line is damaged. */
  static Optional<MailTrace.Entry> parse(String line, String node) {
    String[] f = line.split("\t", -1);
    if (f.length < FIELDS || !f[f.length - 1].equals(END)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new MailTrace.Entry(
              Long.parseLong(f[0]),
              node,
              new DeliveryEvent(
                  DeliveryEvent.Outcome.valueOf(f[1]),
                  f[2],
                  f[3],
                  f[4],
                  f[5],
                  f[6],
                  f[7],
                  f[8],
                  f[9],
                  f[10],
                  f[11])));
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }
}
