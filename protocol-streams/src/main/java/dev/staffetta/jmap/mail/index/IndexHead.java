package dev.staffetta.jmap.mail.index;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Longs;
import dev.staffetta.jmap.mail.index.EmailMetadataStore.Versions;
import dev.staffetta.jmap.mail.index.EmailStateToken.AccountPosition;
import dev.staffetta.jmap.mail.index.EmailStateToken.MailboxPosition;
import dev.staffetta.model.MailboxId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The root record of an index: how far it has read each mailbox, and its counts. Used by one task
 * at a time.
 */
final class IndexHead {
  private static final int MAX_SCOPES = 32;
  private static final int BYTES_PER_COUNT = 130;

  /**
   * The index has all of a mailbox's changes up to this position, and after an interrupted update
   * some later ones.
   *
   * @param version see {@link Versions}
   */
  record MailboxEntry(long version, long incarnation, MailboxPosition position) {}

  private final SortedMap<Long, MailboxEntry> mailboxes = new TreeMap<>();
  private final Map<Long, Long> copiesByMailbox = new HashMap<>();

  /** The least recently used comes first. */
  private final Map<MailboxScope, ScopeCounts> scopes = new LinkedHashMap<>(2, 0.75f, true);

  private int emailCount;
  private int emailsWithSeveralDates;

  static IndexHead decode(byte[] value) {
    ByteBuffer bytes = ByteBuffer.wrap(value);
    IndexHead head = new IndexHead();
    head.emailCount = VarintCodec.readInt(bytes);
    head.emailsWithSeveralDates = VarintCodec.readInt(bytes);
    for (long number : VarintCodec.readAscending(bytes)) {
      head.mailboxes.put(
          number,
          new MailboxEntry(
              VarintCodec.read(bytes),
              VarintCodec.read(bytes),
              new MailboxPosition(
                  VarintCodec.read(bytes), VarintCodec.read(bytes), VarintCodec.read(bytes))));
      head.copiesByMailbox.put(number, VarintCodec.read(bytes));
    }
    while (bytes.hasRemaining()) {
      head.putCounts(ScopeCounts.decode(bytes));
    }
    return head;
  }

  byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    VarintCodec.write(bytes, emailCount);
    VarintCodec.write(bytes, emailsWithSeveralDates);
    VarintCodec.writeAscending(bytes, Longs.toArray(mailboxes.keySet()));
    mailboxes.forEach(
        (number, entry) -> {
          MailboxPosition at = entry.position();
          LongStream.of(
                  entry.version(),
                  entry.incarnation(),
                  at.modseq(),
                  at.uidNext(),
                  at.seen(),
                  copiesIn(number))
              .forEach(field -> VarintCodec.write(bytes, field));
        });
    scopes.values().forEach(counts -> counts.encode(bytes));
    return bytes.toByteArray();
  }

  /** By mailbox number; {@link MailboxScanner} changes them. */
  SortedMap<Long, MailboxEntry> mailboxes() {
    return mailboxes;
  }

  AccountPosition position(MailboxScope scope) {
    SortedMap<Long, MailboxPosition> positions = new TreeMap<>();
    mailboxes.forEach(
        (number, entry) -> {
          if (entry.position().uidNext() > 1 && scope.contains(number)) {
            positions.put(number, entry.position());
          }
        });
    MailboxEntry inbox = mailboxes.get(MailboxId.INBOX);
    return new AccountPosition(inbox == null ? 0 : inbox.incarnation(), positions);
  }

  int emailCount() {
    return emailCount;
  }

  /** How many of a mailbox's messages the index has. */
  long copiesIn(long mailbox) {
    return copiesByMailbox.getOrDefault(mailbox, 0L);
  }

  /** Whether the stored lists are in the order of the dates that emails have in a scope. */
  boolean hasListsInOrder(MailboxScope scope) {
    return scope.only().isEmpty() || emailsWithSeveralDates == 0;
  }

  /** Adds an email, or subtracts it if the sign is -1. */
  void add(EmailRow email, int sign) {
    emailCount += email.copies().isEmpty() ? 0 : sign;
    emailsWithSeveralDates += email.hasSeveralDates() ? sign : 0;
    for (EmailRow.Copies group : email.copies()) {
      copiesByMailbox.merge(group.mailbox(), (long) sign * group.uids().length(), Long::sum);
      copiesByMailbox.remove(group.mailbox(), 0L);
    }
  }

  Collection<ScopeCounts> allCounts() {
    return scopes.values();
  }

  Optional<ScopeCounts> counts(MailboxScope scope) {
    return Optional.ofNullable(scopes.get(scope));
  }

  void putCounts(ScopeCounts counts) {
    scopes.put(counts.scope(), counts);
    if (scopes.size() > MAX_SCOPES) {
      scopes.remove(Iterables.find(scopes.keySet(), scope -> scope.only().isPresent()));
    }
  }

  long sizeOfCountsInBytes() {
    return BYTES_PER_COUNT
        * scopes.keySet().stream()
            .mapToLong(scope -> scope.only().orElse(mailboxes.keySet()).size())
            .sum();
  }
}
