package dev.staffetta.ports;

import dev.staffetta.model.ContentId;
import dev.staffetta.model.MailboxEvent;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxStatus;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Message;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.UidSet;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Reads and changes mailboxes by id. An acknowledged change is durable. */
public interface Mailboxes {
  /**
   * Whether the session may change the mailbox; a reader leaves \Recent alone (RFC 9051 6.3.3,
   * EXAMINE).
   */
  enum Access {
    READ_WRITE,
    READ_ONLY
  }

  /**
   * Opens a mailbox and subscribes to it.
   *
   * @param listener called in the order of events, from any thread, never at the same time; must
   *     not block
   */
  CompletionStage<OpenMailbox> open(MailboxId id, Access access, Consumer<MailboxEvent> listener);

  /** The view without a subscription. */
  CompletionStage<MailboxView> view(MailboxId id);

  /**
   * The modseq at which the mailbox stands: no lower than any that was answered to anybody before
   * this call.
   */
  default CompletionStage<Long> highestModseq(MailboxId id) {
    return view(id).thenApply(MailboxView::highestModseq);
  }

  /** The contents of the first {@code most} of these messages that exist, ascending by UID. */
  default CompletionStage<List<ContentId>> contents(MailboxId id, UidSet uids, int most) {
    return view(id)
        .thenApply(view -> view.messages().stream(uids).limit(most).map(Message::content).toList());
  }

  /** How many messages there are and the like, at one moment. */
  CompletionStage<MailboxStatus> status(MailboxId id);

  /**
   * Adds a message. The spooled message's content id makes a repeated call the same append.
   *
   * @param flags names, system flags and keywords; an unknown {@code \name} is refused. No mail is
   *     refused for want of room for its keywords.
   */
  CompletionStage<Appended> append(
      MailboxId id, SpooledMessage message, Set<String> flags, Instant internalDate);

  /**
   * Adds a message, as {@link #append} does, and removes another for ever, both or neither.
   *
   * @param uid of the message to be removed; it may be gone already
   */
  CompletionStage<Appended> replace(
      MailboxId id, long uid, SpooledMessage message, Set<String> flags, Instant internalDate);

  /**
   * Adds messages whose contents are kept ({@link ContentStore#keep}), all or none. Their UIDs
   * follow one another; the answer has that of the first. No mail is refused for want of room for
   * its keywords.
   *
   * @param messages in their order; the mailbox gives them UIDs and modseqs, whatever these have
   * @param operation names this call: the same id again does not append again
   */
  CompletionStage<Appended> append(MailboxId id, List<Message> messages, ContentId operation);

  /**
   * What an append did: the message's UID, and the modseq at which the mailbox stands.
   *
   * @param lacksKeywords whether the mailbox had no room for keywords that are new to it; the
   *     message is there without them
   */
  record Appended(long uidValidity, long uid, long modseq, boolean lacksKeywords) {
    /** With all its keywords. */
    public Appended(long uidValidity, long uid, long modseq) {
      this(uidValidity, uid, modseq, false);
    }

    /** The same where the mailbox has come to another modseq since. */
    public Appended at(long newModseq) {
      return new Appended(uidValidity, uid, newModseq, lacksKeywords);
    }
  }

  /**
   * Changes flags of those UIDs that exist.
   *
   * @param unchangedSince leave messages with a higher modseq alone (RFC 7162 3.1.3); empty: change
   *     all
   */
  CompletionStage<Stored> store(
      MailboxId id, UidSet uids, StoreMode mode, Set<String> flags, Optional<Long> unchangedSince);

  /**
   * What a store did. The listener is told of the changed rows too.
   *
   * @param modified left alone, because they had changed since
   */
  record Stored(long modseq, UidSet modified) {}

  /** Which messages an expunge takes. */
  sealed interface Expunge {
    /** Every message that has \Deleted (RFC 9051 6.4.3). */
    record AllDeleted() implements Expunge {}

    /** Those of {@code uids} that have \Deleted (RFC 9051 6.4.9, UID EXPUNGE). */
    record DeletedAmong(UidSet uids) implements Expunge {}

    /** These, whatever their flags (POP3's QUIT). */
    record Exactly(UidSet uids) implements Expunge {}
  }

  /** Removes messages for ever. */
  CompletionStage<Expunged> expunge(MailboxId id, Expunge which);

  /** What an expunge took. */
  record Expunged(long modseq, UidSet uids) {}

  /**
   * Copies messages, with flags and internal date, to another mailbox of the account, all or none
   * (RFC 9051 6.4.7).
   *
   * @param operation names this call: the same id again does not copy again
   */
  CompletionStage<Copied> copy(MailboxId from, UidSet uids, MailboxId to, ContentId operation);

  /** Copies, then removes at the source; survives a crash between the two (RFC 6851). */
  CompletionStage<Copied> move(MailboxId from, UidSet uids, MailboxId to, ContentId operation);

  /**
   * What a copy or move did.
   *
   * @param source UIDs taken, ascending, those that existed
   * @param target their new UIDs, in the same order (RFC 4315, COPYUID)
   * @param sourceModseq the modseq at which the source stands
   * @param targetModseq the modseq at which the target stands
   */
  record Copied(
      long targetUidValidity,
      List<Long> source,
      List<Long> target,
      long sourceModseq,
      long targetModseq) {
    public Copied {
      source = List.copyOf(source);
      target = List.copyOf(target);
    }
  }
}
