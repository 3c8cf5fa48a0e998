package dev.staffetta.pop3;

import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.UidSet;
import dev.staffetta.wire.ConnectionLogin;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A snapshot of the INBOX at login, with the client's deletion marks. Message numbers start at 1
 * and are fixed for the session (RFC 1939 5): messages that others add or remove meanwhile are not
 * reflected.
 *
 * @param login the login that holds the maildrop's lock
 * @param messages all messages, including the marked ones
 * @param octets the total size of all messages
 * @param importedUidls unique-ids that another server assigned, by UID
 */
record Maildrop(
    ConnectionLogin login,
    MailboxId mailbox,
    long uidValidity,
    MessageTable messages,
    long octets,
    DeletionMarks deletions,
    Pop3ReadAheadCache ahead,
    Map<Long, String> importedUidls) {

  static Maildrop of(ConnectionLogin login, MailboxView inbox, Map<Long, String> importedUidls) {
    return new Maildrop(
        login,
        inbox.id(),
        inbox.uidValidity(),
        inbox.messages(),
        inbox.messages().stream().mapToLong(Message::size).sum(),
        DeletionMarks.NONE,
        Pop3ReadAheadCache.NONE,
        importedUidls);
  }

  /** How many messages are not marked. */
  int count() {
    return messages.size() - deletions.count();
  }

  /** The sum of the sizes of messages not marked, in bytes. */
  long unmarkedOctets() {
    return octets - deletions.octets();
  }

  boolean isMarked(int number) {
    return deletions.contains(number);
  }

  boolean exists(int number) {
    return number >= 1 && number <= messages.size();
  }

  /** Returns the message with this number; empty if there is none or it is marked as deleted. */
  Optional<Message> find(int number) {
    return exists(number) && !isMarked(number)
        ? Optional.of(messages.get(number))
        : Optional.empty();
  }

  /** Marks a not yet marked message as deleted. */
  Maildrop mark(int number) {
    return withDeletions(deletions.with(number, messages.get(number).size()));
  }

  /** Removes all deletion marks. */
  Maildrop unmark() {
    return withDeletions(DeletionMarks.NONE);
  }

  private Maildrop withDeletions(DeletionMarks marked) {
    return new Maildrop(
        login, mailbox, uidValidity, messages, octets, marked, ahead, importedUidls);
  }

  Maildrop with(Pop3ReadAheadCache cache) {
    return new Maildrop(
        login, mailbox, uidValidity, messages, octets, deletions, cache, importedUidls);
  }

  /** The UIDs of marked messages. */
  UidSet marked() {
    return deletions.count() == 0
        ? UidSet.EMPTY
        : UidSet.ofAscending(
            IntStream.rangeClosed(1, messages.size())
                .filter(this::isMarked)
                .mapToLong(messages::uid));
  }

  /**
   * A message's unique-id: the INBOX's UIDVALIDITY and the message's UID, which identify it
   * permanently (RFC 1939 7, UIDL: 1 to 70 characters from 0x21 to 0x7E). An imported message keeps
   * its original id.
   */
  String uniqueId(int number) {
    long uid = messages.uid(number);
    String imported = importedUidls.get(uid);
    return imported != null ? imported : uidValidity + "." + uid;
  }

  /** Describes the unmarked messages, as in {@code 2 messages (320 octets)}. */
  String summary() {
    return count() + (count() == 1 ? " message (" : " messages (") + unmarkedOctets() + " octets)";
  }
}
