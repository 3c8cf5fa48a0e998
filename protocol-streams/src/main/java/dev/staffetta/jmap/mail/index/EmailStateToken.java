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
 * Any node can compute the later changes from it, so the server keeps no per-client state.
 *
 * @param since the positions of the mailboxes
 * @param paging present if the client has received only some of the changes since then
 */
record EmailStateToken(AccountPosition since, Optional<Paging> paging) {
  private static final byte KIND_COMPLETE = 1;
  private static final byte KIND_PAGED = 2;

  /** The length limit of a state string: about 40 bytes per mailbox, for up to 5,000 mailboxes. */
  private static final int MAX_STATE_LENGTH = 400_000;

  /**
   * The positions of all mailboxes of an account.
   *
   * @param incarnation the INBOX's incarnation, which differs for a later account of the same name
   * @param mailboxes by number; mailboxes that never had a message are omitted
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
   * The position of one mailbox in its history.
   *
   * @param seen the number of messages without \Deleted
   */
  record MailboxPosition(long modseq, long uidNext, long seen) {
    static final MailboxPosition UNUSED = new MailboxPosition(0, 1, 0);
  }

  /**
   * The progress of a client that is paging through changes.
   *
   * @param until the position up to which changes are being reported
   * @param last the last id reported; emails are reported newest first
   */
  record Paging(AccountPosition until, ContentId last) {}

  static EmailStateToken of(AccountPosition position) {
    return new EmailStateToken(position, Optional.empty());
  }

  /** Encodes the token as the state string for clients. */
  String text() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(paging.isPresent() ? KIND_PAGED : KIND_COMPLETE);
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

  private static void write(ByteArrayOutputStream to, AccountPosition position) {
    VarintCodec.write(to, position.incarnation());
    VarintCodec.write(to, position.mailboxes().size());
    long last = 0;
    for (Map.Entry<Long, MailboxPosition> entry : position.mailboxes().entrySet()) {
      VarintCodec.write(to, entry.getKey() - last);
      last = entry.getKey();
      VarintCodec.write(to, entry.getValue().modseq());
      VarintCodec.write(to, entry.getValue().uidNext());
      VarintCodec.write(to, entry.getValue().seen());
    }
  }

  /** Parses a state string from a client; refuses an invalid one. */
  static EmailStateToken read(String text) {
    try {
      if (text.length() > MAX_STATE_LENGTH) {
        throw unknownStateRefusal();
      }
      ByteBuffer bytes = ByteBuffer.wrap(BaseEncoding.base64Url().omitPadding().decode(text));
      byte kind = bytes.get();
      if (kind != KIND_COMPLETE && kind != KIND_PAGED) {
        throw unknownStateRefusal();
      }
      AccountPosition since = readPosition(bytes);
      Optional<Paging> paging =
          kind == KIND_COMPLETE
              ? Optional.empty()
              : Optional.of(
                  new Paging(readPosition(bytes), new ContentId(bytes.getLong(), bytes.getLong())));
      return new EmailStateToken(since, paging);
    } catch (IllegalArgumentException | java.nio.BufferUnderflowException e) {
      throw unknownStateRefusal();
    }
  }

  private static AccountPosition readPosition(ByteBuffer bytes) {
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

  /** The refusal for a state that is invalid or too old. */
  static Refusal unknownStateRefusal() {
    return new Refusal(
        Refusal.Code.NONEXISTENT, "changes since this state cannot be calculated: resynchronize");
  }
}
