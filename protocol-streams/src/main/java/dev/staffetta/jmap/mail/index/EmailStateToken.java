package dev.staffetta.jmap.mail.index;

import com.google.common.io.BaseEncoding;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.Refusal;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of an account's emails as clients hold it: the position of each mailbox at one moment.
 * Any node can compute the changes since from it, so the server keeps no record of what each client
 * was told.
 *
 * @param since how the mailboxes stood
 * @param paging a client was told of some changes since, not yet of all
 */
record EmailStateToken(AccountPosition since, Optional<Paging> paging) {
  private static final byte WHOLE = 1;
  private static final byte PAGED = 2;

  /** A mailbox has at most some 40 bytes here, and an account 5000 of them. */
  private static final int MAX_STATE_LENGTH = 400_000;

  /**
   * How all mailboxes stood.
   *
   * @param incarnation the INBOX's UIDVALIDITY: a later account of the name has another
   * @param mailboxes by number; what never had a message is left out
   */
  record AccountPosition(long incarnation, SortedMap<Long, MailboxPosition> mailboxes) {
    AccountPosition {
      mailboxes = Collections.unmodifiableSortedMap(mailboxes);
    }

    MailboxPosition of(long mailbox) {
      return mailboxes.getOrDefault(mailbox, MailboxPosition.UNUSED);
    }
  }

  /**
   * How a mailbox stood.
   *
   * @param seen how many messages were without \Deleted
   */
  record MailboxPosition(long modseq, long uidNext, long seen) {
    static final MailboxPosition UNUSED = new MailboxPosition(0, 1, 0);
  }

  /**
   * How far a client was told.
   *
   * @param until which moment it is being told of
   * @param last of what was told, from the newest on
   */
  record Paging(AccountPosition until, ContentId last) {}

  static EmailStateToken of(AccountPosition moment) {
    return new EmailStateToken(moment, Optional.empty());
  }

  /** As clients have it. */
  String text() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(paging.isPresent() ? PAGED : WHOLE);
    write(bytes, since);
    paging.ifPresent(
        part -> {
          write(bytes, part.until());
          bytes.writeBytes(
              ByteBuffer.allocate(2 * Long.BYTES)
                  .putLong(part.last().high())
                  .putLong(part.last().low())
                  .array());
        });
    return BaseEncoding.base64Url().omitPadding().encode(bytes.toByteArray());
  }

  private static void write(ByteArrayOutputStream to, AccountPosition moment) {
    VarintCodec.write(to, moment.incarnation());
    VarintCodec.write(to, moment.mailboxes().size());
    long last = 0;
    for (Map.Entry<Long, MailboxPosition> entry : moment.mailboxes().entrySet()) {
      VarintCodec.write(to, entry.getKey() - last);
      last = entry.getKey();
      VarintCodec.write(to, entry.getValue().modseq());
      VarintCodec.write(to, entry.getValue().uidNext());
      VarintCodec.write(to, entry.getValue().seen());
    }
  }

  /** Reads what a client holds; what is no state is refused. */
  static EmailStateToken read(String text) {
    try {
      if (text.length() > MAX_STATE_LENGTH) {
        throw unknownStateRefusal();
      }
      ByteBuffer bytes = ByteBuffer.wrap(BaseEncoding.base64Url().omitPadding().decode(text));
      byte kind = bytes.get();
      if (kind != WHOLE && kind != PAGED) {
        throw unknownStateRefusal();
      }
      AccountPosition since = moment(bytes);
      Optional<Paging> paging =
          kind == WHOLE
              ? Optional.empty()
              : Optional.of(
                  new Paging(moment(bytes), new ContentId(bytes.getLong(), bytes.getLong())));
      return new EmailStateToken(since, paging);
    } catch (IllegalArgumentException | java.nio.BufferUnderflowException e) {
      throw unknownStateRefusal();
    }
  }

  private static AccountPosition moment(ByteBuffer bytes) {
    long incarnation = VarintCodec.read(bytes);
    long count = VarintCodec.read(bytes);
    SortedMap<Long, MailboxPosition> mailboxes = new TreeMap<>();
    long number = 0;
    for (long i = 0; i < count; i++) {
      number += VarintCodec.read(bytes);
      mailboxes.put(
          number,
          new MailboxPosition(
              VarintCodec.read(bytes), VarintCodec.read(bytes), VarintCodec.read(bytes)));
    }
    return new AccountPosition(incarnation, mailboxes);
  }

  /** The answer to a state that says nothing, or nothing any more. */
  static Refusal unknownStateRefusal() {
    return new Refusal(
        Refusal.Code.NONEXISTENT, "changes since this state cannot be calculated: resynchronize");
  }
}
