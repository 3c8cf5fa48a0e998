package dev.staffetta.imap.session;

import dev.staffetta.imap.RecentMessages;
import dev.staffetta.model.FlagSet;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxView;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.Rights;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.OpenMailbox;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The selected mailbox, both as the client knows it and as it currently is. The updates still to be
 * sent are the difference between the two ({@link MessageTableDiff}), so however much changes while
 * the client is not reading, a session holds only two tables, which share structure.
 *
 * @param subscription the number of its {@link ImapEffect.OpenSelectedMailbox}
 * @param open to be closed
 * @param access as the client asked: SELECT or EXAMINE
 * @param rights the user's, as last read
 * @param recent what is \Recent to this session; NONE for a client that knows no such flag
 * @param told the messages that the client knows, with the flags that it knows; sequence numbers
 *     are this table's
 * @param toldKeywords the mailbox's keywords as the client was told of them
 * @param toldUpTo the client was told of all changes up to this modseq, expunges too
 * @param current as far as events tell
 * @param saved UIDs that the last SEARCH saved (RFC 5182 2.1)
 * @param isGone whether the mailbox was deleted
 */
record SelectedMailbox(
    long subscription,
    OpenMailbox open,
    Mailboxes.Access access,
    Rights rights,
    RecentMessages recent,
    MessageTable told,
    List<String> toldKeywords,
    long toldUpTo,
    MailboxView current,
    UidSet saved,
    boolean isGone) {
  /** Any of these makes a mailbox read-write, since all flags are shared (RFC 4314 5.2). */
  static final Rights CHANGING_RIGHTS = Rights.of("iestw");

  /** A mailbox just opened, of which the client is told all. */
  static SelectedMailbox of(
      long subscription, OpenMailbox open, Mailboxes.Access access, Rights rights) {
    MailboxView view = open.view();
    return new SelectedMailbox(
        subscription,
        open,
        access,
        rights,
        RecentMessages.from(open.recentFrom()),
        view.messages(),
        view.keywords(),
        view.highestModseq(),
        view,
        UidSet.EMPTY,
        false);
  }

  /** The same for a client that knows no \Recent (RFC 9051 E). */
  SelectedMailbox withoutRecent() {
    return new SelectedMailbox(
        subscription,
        open,
        access,
        rights,
        RecentMessages.NONE,
        told,
        toldKeywords,
        toldUpTo,
        current,
        saved,
        isGone);
  }

  /** Whether the client is to be told how many messages are \Recent. */
  boolean reportsRecent() {
    return !recent.equals(RecentMessages.NONE);
  }

  MailboxId id() {
    return current.id();
  }

  boolean isReadOnly() {
    return access == Mailboxes.Access.READ_ONLY || !rights.hasAny(CHANGING_RIGHTS);
  }

  SelectedMailbox withRights(Rights now) {
    return new SelectedMailbox(
        subscription,
        open,
        access,
        now,
        recent,
        told,
        toldKeywords,
        toldUpTo,
        current,
        saved,
        isGone);
  }

  /**
   * The client knows the mailbox so from now on.
   *
   * @param isAll whether nothing that has happened is left to be told
   */
  SelectedMailbox withReported(MessageTable messages, List<String> keywords, boolean isAll) {
    return new SelectedMailbox(
        subscription,
        open,
        access,
        rights,
        recent,
        messages,
        keywords,
        isAll ? current.highestModseq() : toldUpTo,
        current,
        saved,
        isGone);
  }

  /** The mailbox stands so; a view that is older than the one known changes nothing. */
  SelectedMailbox withView(SelectedMailboxEvent.ViewUpdated now) {
    if (now.view().highestModseq() <= current.highestModseq()) {
      return this;
    }
    return new SelectedMailbox(
        subscription,
        open,
        access,
        rights,
        reportsRecent() ? new RecentMessages(recent.from(), now.recentElsewhere()) : recent,
        told,
        toldKeywords,
        toldUpTo,
        now.view(),
        saved,
        isGone);
  }

  /** The mailbox is there no more. */
  SelectedMailbox asGone() {
    return new SelectedMailbox(
        subscription,
        open,
        access,
        rights,
        recent,
        told,
        toldKeywords,
        toldUpTo,
        current,
        saved,
        true);
  }

  /** A search saved these UIDs. */
  SelectedMailbox withSavedResult(UidSet uids) {
    return new SelectedMailbox(
        subscription,
        open,
        access,
        rights,
        recent,
        told,
        toldKeywords,
        toldUpTo,
        current,
        uids,
        isGone);
  }

  /** Whether the client is still to be told of expunges. */
  boolean hasPendingExpunges() {
    return MessageTableDiff.between(told, current.messages()).expunged().length > 0;
  }

  /** The messages that the client knows, with the flags that they have by now. */
  MessageTable knownWithCurrentFlags() {
    int[] changed = MessageTableDiff.between(told, current.messages()).changed();
    return changed.length == 0 ? told : told.withFlags(currentRows(changed));
  }

  /** The client is told the current flags of these messages, and all keywords. */
  SelectedMailbox withReportedFlags(UidSet uids) {
    int[] news =
        Arrays.stream(MessageTableDiff.between(told, current.messages()).changed())
            .filter(number -> uids.contains(told.uid(number)))
            .toArray();
    MessageTable after = news.length == 0 ? told : told.withFlags(currentRows(news));
    return withReported(after, current.keywords(), false);
  }

  /** As they stand now, messages by ascending sequence numbers that are not expunged. */
  List<Message> currentRows(int[] sequenceNumbers) {
    return Arrays.stream(sequenceNumbers)
        .mapToObj(number -> current.messages().find(told.uid(number)).orElseThrow())
        .toList();
  }

  /**
   * What the client takes the flags for after its own silent STORE (RFC 3501 6.4.6): whatever else
   * they are then, someone else did and it will be told.
   */
  SelectedMailbox withAssumedFlags(UidSet uids, StoreMode mode, Set<String> flags) {
    FlagSet named = FlagSet.of(flags);
    List<Message> rows =
        told.stream(uids)
            .map(m -> m.withFlags(m.flagSet().after(mode, named), m.modseq()))
            .toList();
    return withReported(told.withFlags(rows), toldKeywords, false);
  }
}
