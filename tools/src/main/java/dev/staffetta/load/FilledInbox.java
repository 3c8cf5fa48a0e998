package dev.staffetta.load;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** An INBOX that several rows share. The first of them fills it, on each server. Thread-safe. */
final class FilledInbox {
  /** The messages that {@link #copied} multiplies. */
  private static final int ORIGINALS = 1_000;

  /** Enough single deliveries for Staffetta to write a snapshot, as it would in use. */
  private static final int DELIVERED_LAST = 1_500;

  private static final int MAX_PER_COPY = 16_000;

  private interface Filling {
    void fill(ComparedServer server) throws Exception;
  }

  private final String account;
  private final int messages;
  private final Filling filling;
  private final Set<ComparedServer> filled = ConcurrentHashMap.newKeySet();

  private FilledInbox(String account, int messages, Filling filling) {
    this.account = account;
    this.messages = messages;
    this.filling = filling;
  }

  /** An INBOX filled by delivery only, so that the server sees no IMAP command. */
  static FilledInbox delivered(String account, int messages) {
    return new FilledInbox(
        account, messages, server -> MailboxFiller.deliver(server, List.of(account), messages));
  }

  /** An INBOX filled mostly by COPY, which is much faster. 90% of its messages are seen. */
  static FilledInbox copied(String account, int messages) {
    return new FilledInbox(account, messages, server -> fillByCopy(server, account, messages));
  }

  String account() {
    return account;
  }

  int messages() {
    return messages;
  }

  void fill(ComparedServer server) throws Exception {
    if (filled.add(server)) {
      filling.fill(server);
    }
  }

  private static void fillByCopy(ComparedServer server, String account, int messages)
      throws Exception {
    int last = Math.min(DELIVERED_LAST, messages / 10);
    int count = Math.min(ORIGINALS, messages / 10 + 1);
    MailboxFiller.deliver(server, List.of(account), count);
    try (TimedImapSession imap = new TimedImapSession(server, account)) {
      imap.ok("SELECT INBOX");
      String read =
          IntStream.rangeClosed(1, count)
              .filter(i -> i % 10 != 0)
              .mapToObj(Integer::toString)
              .collect(Collectors.joining(","));
      imap.ok("STORE " + read + " +FLAGS.SILENT (\\Seen)");
      while (count < messages - last) {
        int copies = Math.min(Math.min(count, MAX_PER_COPY), messages - last - count);
        imap.ok("COPY 1:" + copies + " INBOX");
        imap.ok("NOOP");
        count += copies;
      }
    }
    MailboxFiller.deliver(server, List.of(account), last);
  }
}
