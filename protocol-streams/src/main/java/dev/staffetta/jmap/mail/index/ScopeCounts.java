package dev.staffetta.jmap.mail.index;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import dev.staffetta.ports.EmailIndex.Counts;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * The mailbox counts and the delivery state of one {@link MailboxScope}. Each count is a sum over
 * threads, so a change counts only its own thread again. Used by one task at a time.
 */
final class ScopeCounts {
  private final MailboxScope scope;
  private final Map<Long, Counts> byMailbox = new HashMap<>();

  /** The number of the mailbox that was counted as Trash; 0 for none. */
  private long trash;

  /** Empty from an email's arrival until the end of that update. */
  private String deliveryState = "";

  ScopeCounts(MailboxScope scope) {
    this.scope = scope;
  }

  static ScopeCounts decode(ByteBuffer bytes) {
    ScopeCounts counts =
        new ScopeCounts(
            bytes.get() == 0
                ? MailboxScope.ALL
                : MailboxScope.ALL.restrictedTo(Longs.asList(VarintCodec.readAscending(bytes))));
    counts.trash = VarintCodec.read(bytes);
    counts.deliveryState = new String(VarintCodec.readBytes(bytes), StandardCharsets.UTF_8);
    for (int i = VarintCodec.readInt(bytes); i > 0; i--) {
      counts.byMailbox.put(VarintCodec.read(bytes), MailboxStateCodec.readCounts(bytes));
    }
    return counts;
  }

  void encode(ByteArrayOutputStream bytes) {
    bytes.write(scope.only().isEmpty() ? 0 : 1);
    scope
        .only()
        .ifPresent(only -> VarintCodec.writeAscending(bytes, Longs.toArray(new TreeSet<>(only))));
    VarintCodec.write(bytes, trash);
    VarintCodec.writeBytes(bytes, deliveryState.getBytes(StandardCharsets.UTF_8));
    VarintCodec.write(bytes, byMailbox.size());
    byMailbox.forEach(
        (mailbox, counts) -> {
          VarintCodec.write(bytes, mailbox);
          MailboxStateCodec.writeCounts(bytes, counts);
        });
  }

  MailboxScope scope() {
    return scope;
  }

  long trash() {
    return trash;
  }

  /** A mailbox without emails is absent. */
  Map<Long, Counts> byMailbox() {
    return byMailbox;
  }

  /** Counts all threads. Blocks. */
  void recount(IndexRecords records, long newTrash) {
    trash = newTrash;
    byMailbox.clear();
    records.forEach(IndexKeys.THREADS, (key, value) -> add(ThreadRow.decode(value), 1));
  }

  /** Adds a thread, or subtracts it if the sign is -1. */
  void add(ThreadRow thread, int sign) {
    thread
        .counts(scope, trash)
        .forEach(
            (mailbox, part) -> {
              byMailbox.put(mailbox, add(byMailbox.getOrDefault(mailbox, Counts.NONE), sign, part));
              byMailbox.remove(mailbox, Counts.NONE);
            });
  }

  static Counts add(Counts sum, int sign, Counts part) {
    return new Counts(
        sum.mails() + sign * part.mails(),
        sum.unreadMails() + sign * part.unreadMails(),
        sum.threads() + sign * part.threads(),
        sum.unreadThreads() + sign * part.unreadThreads());
  }

  /**
   * Changes when an email arrives that was in none of the mailboxes, so that only new mail wakes a
   * phone (RFC 8621 1.5, EmailDelivery).
   */
  String deliveryState() {
    return deliveryState;
  }

  void markDelivery() {
    deliveryState = "";
  }

  /** Derives the delivery state from the mailboxes' next UIDs, if an email has arrived. */
  void updateDeliveryState(IndexHead head) {
    if (deliveryState.isEmpty()) {
      AccountPosition position = head.position(scope);
      StringBuilder text = new StringBuilder().append(position.incarnation());
      position
          .mailboxes()
          .forEach(
              mailbox ->
                  text.append(' ')
                      .append(mailbox)
                      .append(' ')
                      .append(position.of(mailbox).uidNext()));
      deliveryState =
          Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString().substring(0, 16);
    }
  }
}
