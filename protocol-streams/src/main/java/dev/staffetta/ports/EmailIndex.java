package dev.staffetta.ports;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.EmailSearchQuery;
import dev.staffetta.model.SpecialUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * An account's emails across all its mailboxes, in JMAP's model (RFC 8621): a copied message is one
 * email in two mailboxes, and threads span mailboxes. Messages with {@code \Deleted} are hidden
 * (RFC 8621 4.1.1).
 *
 * <p>A result reflects everything that was acknowledged to any client before the call. A state is a
 * string that identifies a point in time; the changes since then can be requested for at least a
 * month, on any node. Calls with an expired state are refused with {@link
 * dev.staffetta.model.Refusal.Code#NONEXISTENT}.
 */
@JsonTypeName("Mails")
public interface EmailIndex {
  /** Identifiers in one answer, at most. */
  int MAX_BATCH_SIZE = 5000;

  /**
   * A mail.
   *
   * @param thread that it is in; for ever
   * @param places where it is; at least one
   * @param keywords in lower case, system flags as {@code $seen}; {@code $seen} if all copies have
   *     it, each other if any has it
   */
  @JsonTypeName("Mails.Mail")
  record Email(
      ContentId id,
      long thread,
      List<MessageLocation> places,
      Set<String> keywords,
      long size,
      Instant receivedAt) {
    public Email {
      places = List.copyOf(places);
      keywords = Set.copyOf(keywords);
    }
  }

  /** A message of a mailbox. */
  @JsonTypeName("Mails.Place")
  record MessageLocation(long mailbox, long uid) {}

  /** Mails as they were at one moment. */
  record EmailList(String state, List<Email> mails) {
    public EmailList {
      mails = List.copyOf(mails);
    }
  }

  /** The mails of a thread, oldest first. */
  @JsonTypeName("Mails.MailThread")
  record EmailThread(long id, List<ContentId> mails) {
    public EmailThread {
      mails = List.copyOf(mails);
    }
  }

  /** Threads as they were at one moment. */
  record ThreadList(String state, List<EmailThread> threads) {
    public ThreadList {
      threads = List.copyOf(threads);
    }
  }

  /**
   * A name of the folder tree.
   *
   * @param id its mailbox's number; of a name without a mailbox one below 0
   * @param name the whole, with the names above it
   * @param sortOrder if its owner wants one
   */
  record Folder(
      long id,
      String name,
      Optional<SpecialUse> use,
      OptionalInt sortOrder,
      boolean isSubscribed,
      Counts counts) {}

  /**
   * How much a folder has (RFC 8621 2). A mail is unread that has neither {@code $seen} nor {@code
   * $draft}; so is a thread with any such mail, but those in the bin count there only.
   */
  record Counts(int mails, int unreadMails, int threads, int unreadThreads) {
    public static final Counts NONE = new Counts(0, 0, 0, 0);
  }

  /** All folders as they were at one moment. */
  record FolderList(String state, List<Folder> folders) {
    public FolderList {
      folders = List.copyOf(folders);
    }
  }

  /**
   * What happened since a state.
   *
   * @param state now, or of a moment on the way to it
   * @param hasMore whether more happened
   */
  @JsonTypeName("Mails.MailChanges")
  record EmailChangeList(
      String state,
      boolean hasMore,
      List<ContentId> created,
      List<ContentId> updated,
      List<ContentId> destroyed) {}

  /** What happened to threads: mails that came or went. */
  record ThreadChanges(
      String state,
      boolean hasMore,
      List<Long> created,
      List<Long> updated,
      List<Long> destroyed) {}

  /**
   * What happened to folders.
   *
   * @param state now, or of how a client knows them that was not told of all yet
   * @param hasMore whether more happened
   * @param isOnlyCounts whether the updated ones differ in nothing but their counts
   */
  record FolderChanges(
      String state,
      boolean hasMore,
      List<Long> created,
      List<Long> updated,
      List<Long> destroyed,
      boolean isOnlyCounts) {}

  /**
   * Part of a list of mails.
   *
   * @param position of the first
   * @param total how many are in the whole list
   */
  @JsonTypeName("Mails.Found")
  record QueryResult(String state, long position, long total, List<ContentId> mails) {}

  /**
   * What became of a list of mails: without {@code removed}, and then with {@code added}, it is the
   * list of now (RFC 8620 5.6).
   */
  @JsonTypeName("Mails.FoundChanges")
  record QueryDelta(String state, long total, List<ContentId> removed, List<AddedItem> added) {}

  /** A mail at its place in a list, from 0. */
  @JsonTypeName("Mails.Added")
  record AddedItem(ContentId id, long index) {}

  /**
   * How an account stands.
   *
   * @param mails state of mails and threads
   * @param folders state of folders
   * @param deliveries another one when a mail has come that was nowhere before, and mostly then
   *     only
   */
  @JsonTypeName("Mails.States")
  record AccountStates(String mails, String folders, String deliveries) {}

  /**
   * Tells how the account stands, and again whenever that is otherwise. Changes that follow one
   * another quickly are told as one; none is lost, wherever the account's partition goes.
   *
   * @param listener called from any thread, never at the same time; must not block
   * @return what ends it
   */
  Runnable subscribe(AccountId account, Consumer<AccountStates> listener);

  /** The current states. Not available from a node of release 6960ab24. */
  CompletionStage<AccountStates> states(AccountId account);

  /**
   * The index as if only these mailboxes had messages. Nothing in its emails, threads, counts,
   * queries and changes depends on the others, and a state that names one of them is refused. The
   * folder list still has all names, and {@link #subscribe} is not restricted.
   *
   * @param mailboxes by {@link dev.staffetta.model.MailboxId#number}
   */
  EmailIndex restrictedTo(Set<Long> mailboxes);

  /** Those of these mails that there are, in the order asked for. */
  CompletionStage<EmailList> emails(AccountId account, List<ContentId> ids);

  /** Those of these threads that there are, in the order asked for. */
  CompletionStage<ThreadList> threads(AccountId account, List<Long> ids);

  /** The whole tree. */
  CompletionStage<FolderList> folders(AccountId account);

  /**
   * What happened to mails since a state.
   *
   * @param most identifiers in the answer
   */
  CompletionStage<EmailChangeList> changes(AccountId account, String since, int most);

  /** What happened to threads since a state, which mails share. */
  CompletionStage<ThreadChanges> threadChanges(AccountId account, String since, int most);

  /** What happened to folders since a state of theirs. */
  CompletionStage<FolderChanges> folderChanges(AccountId account, String since, int most);

  /**
   * A part of a list; refused as {@link dev.staffetta.model.Refusal.Code#CANNOT} when the anchor is
   * not in it.
   */
  CompletionStage<QueryResult> find(
      AccountId account, EmailSearchQuery query, EmailSearchQuery.Window window);

  /**
   * What became of a list since a state; refused as {@link dev.staffetta.model.Refusal.Code#LIMIT}
   * when it is more than {@code most}.
   *
   * @param upTo behind this mail of the list nothing is asked for
   */
  CompletionStage<QueryDelta> findChanges(
      AccountId account, EmailSearchQuery query, String since, Optional<ContentId> upTo, int most);

  /**
   * The threads of messages, in the order asked for, whether a client of JMAP would see them or
   * not; 0 for what is in no mailbox.
   */
  CompletionStage<List<Long>> threadsOf(AccountId account, List<ContentId> messages);
}
