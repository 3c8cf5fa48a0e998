package dev.staffetta.jmap.mail.index;

import com.google.common.io.BaseEncoding;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.Refusal;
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
record MailsState(Moment since, Optional<Paging> paging) {
  private static final byte WHOLE = 1;
  private static final byte PAGED = 2;

  /** A mailbox has at most some 40 bytes here, and an account 5000 of them. */
  private static final int LONGEST = 400_000;

  /**
   * How all mailboxes stood.
   *
   * @param incarnation the INBOX's UIDVALIDITY: a later account of the name has another
   * @param mailboxes by number; what never had a message is left out
   */
  record Moment(long incarnation, SortedMap<Long, Standing> mailboxes) {
    Moment {
      mailboxes = Collections.unmodifiableSortedMap(mailboxes);
    }

    Standing of(long mailbox) {
      return mailboxes.getOrDefault(mailbox, Standing.UNUSED);
    }
  }

  /**
   * How a mailbox stood.
   *
   * @param seen how many messages were without \Deleted
   */
  record Standing(long modseq, long uidNext, long seen) {
    static final Standing UNUSED = new Standing(0, 1, 0);
  }

  /**
   * How far a client was told.
   *
   * @param until which moment it is being told of
   * @param last of what was told, from the newest on
   */
  record Paging(Moment until, ContentId last) {}

  static MailsState of(Moment moment) {
    return new MailsState(moment, Optional.empty());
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

  private static void write(ByteArrayOutputStream to, Moment moment) {
    Varints.write(to, moment.incarnation());
    Varints.write(to, moment.mailboxes().size());
    long last = 0;
    for (Map.Entry<Long, Standing> entry : moment.mailboxes().entrySet()) {
      Varints.write(to, entry.getKey() - last);
      last = entry.getKey();
      Varints.write(to, entry.getValue().modseq());
      Varints.write(to, entry.getValue().uidNext());
      Varints.write(to, entry.getValue().seen());
    }
  }

  /** Reads what a client holds; what is no state is refused. */
  static MailsState read(String text) {
    try {
      if (text.length() > LONGEST) {
        throw unknown();
      }
      ByteBuffer bytes = ByteBuffer.wrap(BaseEncoding.base64Url().omitPadding().decode(text));
      byte kind = bytes.get();
      if (kind != WHOLE && kind != PAGED) {
        throw unknown();
      }
      Moment since = moment(bytes);
      Optional<Paging> paging =
          kind == WHOLE
              ? Optional.empty()
              : Optional.of(
                  new Paging(moment(bytes), new ContentId(bytes.getLong(), bytes.getLong())));
      return new MailsState(since, paging);
    } catch (IllegalArgumentException | java.nio.BufferUnderflowException e) {
      throw unknown();
    }
  }

  private static Moment moment(ByteBuffer bytes) {
    long incarnation = Varints.read(bytes);
    long count = Varints.read(bytes);
    SortedMap<Long, Standing> mailboxes = new TreeMap<>();
    long number = 0;
    for (long i = 0; i < count; i++) {
      number += Varints.read(bytes);
      mailboxes.put(
          number, new Standing(Varints.read(bytes), Varints.read(bytes), Varints.read(bytes)));
    }
    return new Moment(incarnation, mailboxes);
  }

  /** The answer to a state that says nothing, or nothing any more. */
  static Refusal unknown() {
    return new Refusal(
        Refusal.Code.NONEXISTENT, "what happened since this state is not known: load all anew");
  }
}
