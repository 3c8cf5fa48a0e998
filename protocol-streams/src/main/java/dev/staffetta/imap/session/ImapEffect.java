package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.metadata.MetadataAnnotations;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.sort.SortKey;
import dev.staffetta.imap.sort.ThreadAlgorithm;
import dev.staffetta.imap.sort.ThreadNode;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.MailboxStatus;
import dev.staffetta.model.Message;
import dev.staffetta.model.MessageTable;
import dev.staffetta.model.SpecialUse;
import dev.staffetta.model.StoreMode;
import dev.staffetta.model.UidSet;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.OpenMailbox;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.accountdata.AccountDataStore.Change;
import dev.staffetta.sasl.ClientCredentials;
import dev.staffetta.wire.ConnectionLogin;
import dev.staffetta.wire.SessionEffect;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.util.ByteString;

/**
 * An operation that a session requests from the ports or from its own connection.
 *
 * @param <T> the answer
 */
public sealed interface ImapEffect<T> extends SessionEffect<ImapEnvironment, T> {
  /** Are these credentials valid? */
  record LogIn(ClientCredentials credentials, InetAddress client)
      implements ImapEffect<ConnectionLogin> {
    @Override
    public CompletionStage<ConnectionLogin> run(ImapEnvironment surroundings) {
      return surroundings.logIn(credentials, client);
    }
  }

  /** Which mailboxes does the account itself have? See also {@link ReadVisibleFolders}. */
  record ReadFolderTree(AccountId account) implements ImapEffect<FolderTree> {
    @Override
    public CompletionStage<FolderTree> run(ImapEnvironment surroundings) {
      return surroundings.folders().tree(account);
    }
  }

  /** What does the account have, and what may it? */
  record ReadQuota(AccountId account) implements ImapEffect<Quotas.Quota> {
    @Override
    public CompletionStage<Quotas.Quota> run(ImapEnvironment surroundings) {
      return surroundings.quotas().quota(account);
    }
  }

  /** Has the account room for so many octets more? */
  record CheckQuota(AccountId account, long octets) implements ImapEffect<Boolean> {
    @Override
    public CompletionStage<Boolean> run(ImapEnvironment surroundings) {
      return surroundings.quotas().hasRoom(account, octets);
    }
  }

  /** What is noted of the account and its mailboxes? */
  record ReadAnnotations(AccountId account) implements ImapEffect<MetadataAnnotations> {
    @Override
    public CompletionStage<MetadataAnnotations> run(ImapEnvironment surroundings) {
      return surroundings.accountData().read(account, MetadataAnnotations.CODEC);
    }
  }

  /**
   * Notes something of a mailbox, unless that would be too much.
   *
   * @param values by the names of their entries; an entry without one goes
   * @param mailboxes all there are
   */
  record Annotate(
      AccountId account,
      long mailbox,
      Map<String, Optional<ByteString>> values,
      Set<Long> mailboxes)
      implements ImapEffect<Boolean> {
    @Override
    public CompletionStage<Boolean> run(ImapEnvironment surroundings) {
      return surroundings
          .accountData()
          .change(
              account,
              MetadataAnnotations.CODEC,
              stored -> {
                MetadataAnnotations changed = stored.with(mailbox, values).makeRoom(mailboxes);
                return changed.isWithinLimits() ? Change.to(changed, true) : Change.none(false);
              });
    }
  }

  /** Makes a mailbox. */
  record CreateMailbox(AccountId account, String name, Optional<SpecialUse> use)
      implements ImapEffect<MailboxId> {
    @Override
    public CompletionStage<MailboxId> run(ImapEnvironment surroundings) {
      return surroundings.folders().create(account, name, use);
    }
  }

  /** Deletes a mailbox. */
  record DeleteMailbox(AccountId account, String name) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      return done(surroundings.folders().delete(account, name));
    }
  }

  /** Renames a mailbox. */
  record RenameMailbox(AccountId account, String from, String to) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      return done(surroundings.folders().rename(account, from, to));
    }
  }

  /** Says what a mailbox is for. */
  record SetSpecialUse(
      AccountId account, String name, Optional<SpecialUse> use, OptionalInt sortOrder)
      implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      return done(surroundings.folders().setUseAndSortOrder(account, name, use, sortOrder));
    }
  }

  /** Adds a name to the subscriptions. */
  record Subscribe(AccountId account, String name) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      return done(surroundings.folders().subscribe(account, name));
    }
  }

  /** Takes a name from the subscriptions. */
  record Unsubscribe(AccountId account, String name) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      return done(surroundings.folders().unsubscribe(account, name));
    }
  }

  /**
   * Opens a mailbox; what happens in it comes as {@link SelectedMailboxEvent.ViewUpdated} and
   * {@link SelectedMailboxEvent.MailboxGone}.
   *
   * @param subscription a number that no other opening of this session has
   */
  record OpenSelectedMailbox(MailboxId mailbox, Mailboxes.Access access, long subscription)
      implements ImapEffect<OpenMailbox> {
    @Override
    public CompletionStage<OpenMailbox> run(ImapEnvironment surroundings) {
      return surroundings.open(mailbox, access, subscription);
    }
  }

  /** Does nothing; like any result, its own arrives once the replies before it were sent. */
  record AwaitSent() implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** Waits until the messages of a table can be read without blocking. */
  record LoadMessages(MessageTable messages) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      return messages.load().thenApply(loaded -> Done.done());
    }
  }

  /** Lets the events of a mailbox in, whose messages were loaded after it was opened. */
  record FollowMailbox(long subscription, OpenMailbox open) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      surroundings.follow(subscription, open);
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** Follows the rights on a shared mailbox, as {@link SelectedMailboxEvent.RightsChanged}. */
  record WatchRights(AccountId user, FolderAccess mailbox, long subscription)
      implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      surroundings.watchRights(user, mailbox, subscription);
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** Ends {@link WatchRights}. */
  record StopWatchingRights() implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      surroundings.stopWatchingRights();
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** Ends an opening. */
  record CloseMailbox(OpenMailbox mailbox) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      mailbox.close();
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** How does this mailbox stand, in numbers? */
  record Status(MailboxId mailbox) implements ImapEffect<MailboxStatus> {
    @Override
    public CompletionStage<MailboxStatus> run(ImapEnvironment surroundings) {
      return surroundings.mailboxes().status(mailbox);
    }
  }

  /** At which modseq does this mailbox stand? */
  record HighestModseq(MailboxId mailbox) implements ImapEffect<Long> {
    @Override
    public CompletionStage<Long> run(ImapEnvironment surroundings) {
      return surroundings.mailboxes().highestModseq(mailbox);
    }
  }

  /** Starts to take a message in. */
  record StartMessage(boolean isBinary) implements ImapEffect<Spool.Writer> {
    @Override
    public CompletionStage<Spool.Writer> run(ImapEnvironment surroundings) {
      return CompletableFuture.completedFuture(surroundings.startMessage(isBinary));
    }
  }

  /** The next bytes of the message. */
  record WriteChunk(Spool.Writer message, ByteString bytes) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      return done(message.append(bytes));
    }
  }

  /**
   * The message is whole: puts it into a mailbox.
   *
   * @param replaced UID of the message there in whose place it comes
   */
  record Append(
      Spool.Writer message,
      MailboxId mailbox,
      OptionalLong replaced,
      Set<String> flags,
      Instant internalDate)
      implements ImapEffect<Mailboxes.Appended> {
    @Override
    public CompletionStage<Mailboxes.Appended> run(ImapEnvironment surroundings) {
      return SpooledMessageFinisher.finishAndStore(
          surroundings,
          message,
          spooled ->
              replaced.isPresent()
                  ? surroundings
                      .mailboxes()
                      .replace(mailbox, replaced.getAsLong(), spooled, flags, internalDate)
                  : surroundings.mailboxes().append(mailbox, spooled, flags, internalDate));
    }
  }

  /** The message is whole: keeps it, until all that come with it are there. */
  record StoreContent(Spool.Writer message, AccountId account)
      implements ImapEffect<StoredAppendContent> {
    @Override
    public CompletionStage<StoredAppendContent> run(ImapEnvironment surroundings) {
      return SpooledMessageFinisher.finishAndStore(
          surroundings,
          message,
          spooled ->
              surroundings
                  .contents()
                  .keep(account, spooled)
                  .thenApply(done -> new StoredAppendContent(spooled.content(), spooled.size())));
    }
  }

  /** A content that is kept, though no mailbox has it. */
  record StoredAppendContent(ContentId content, long size) {}

  /** Puts messages that were kept into a mailbox, all or none. */
  record AppendAll(MailboxId mailbox, List<Message> messages)
      implements ImapEffect<Mailboxes.Appended> {
    public AppendAll {
      messages = List.copyOf(messages);
    }

    @Override
    public CompletionStage<Mailboxes.Appended> run(ImapEnvironment surroundings) {
      return surroundings.mailboxes().append(mailbox, messages, ContentId.random());
    }
  }

  /** Gives a message up. */
  record Discard(Spool.Writer message) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment surroundings) {
      message.discard();
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** Changes flags. */
  record Store(
      MailboxId mailbox,
      UidSet uids,
      StoreMode mode,
      Set<String> flags,
      Optional<Long> unchangedSince)
      implements ImapEffect<Mailboxes.Stored> {
    @Override
    public CompletionStage<Mailboxes.Stored> run(ImapEnvironment surroundings) {
      return surroundings.mailboxes().store(mailbox, uids, mode, flags, unchangedSince);
    }
  }

  /** Removes messages. */
  record Expunge(MailboxId mailbox, Mailboxes.Expunge which)
      implements ImapEffect<Mailboxes.Expunged> {
    @Override
    public CompletionStage<Mailboxes.Expunged> run(ImapEnvironment surroundings) {
      return surroundings.mailboxes().expunge(mailbox, which);
    }
  }

  /** Copies messages. */
  record Copy(MailboxId from, UidSet uids, MailboxId to) implements ImapEffect<Mailboxes.Copied> {
    @Override
    public CompletionStage<Mailboxes.Copied> run(ImapEnvironment surroundings) {
      return surroundings.mailboxes().copy(from, uids, to, ContentId.random());
    }
  }

  /** Moves messages. */
  record Move(MailboxId from, UidSet uids, MailboxId to) implements ImapEffect<Mailboxes.Copied> {
    @Override
    public CompletionStage<Mailboxes.Copied> run(ImapEnvironment surroundings) {
      return surroundings.mailboxes().move(from, uids, to, ContentId.random());
    }
  }

  /** Which messages match? Answered by their UIDs. */
  record Search(SearchRequest request) implements ImapEffect<UidSet> {
    @Override
    public CompletionStage<UidSet> run(ImapEnvironment surroundings) {
      return surroundings.search(request);
    }
  }

  /** Which messages match, in which order? Answered by their sequence numbers. */
  record Sort(SearchRequest request, List<SortKey> order) implements ImapEffect<List<Integer>> {
    public Sort {
      order = List.copyOf(order);
    }

    @Override
    public CompletionStage<List<Integer>> run(ImapEnvironment surroundings) {
      return surroundings.sort(request, order);
    }
  }

  /** Which conversations do the messages make that match? */
  record Threads(SearchRequest request, ThreadAlgorithm algorithm)
      implements ImapEffect<List<ThreadNode>> {
    @Override
    public CompletionStage<List<ThreadNode>> run(ImapEnvironment surroundings) {
      return surroundings.thread(request, algorithm);
    }
  }

  /**
   * Waits until events have told how the mailbox stood at a modseq or later, but not for ever.
   * Answered by how it stands as far as they told.
   */
  record AwaitView(long subscription, long modseq)
      implements ImapEffect<SelectedMailboxEvent.ViewUpdated> {
    @Override
    public CompletionStage<SelectedMailboxEvent.ViewUpdated> run(ImapEnvironment surroundings) {
      return surroundings.viewAt(subscription, modseq);
    }
  }

  /** Waits until the client has taken the reply with this ticket. */
  record AwaitConsumed(long ticket) implements ImapEffect<FetchOutcome> {
    @Override
    public CompletionStage<FetchOutcome> run(ImapEnvironment surroundings) {
      return surroundings.awaitConsumed(ticket);
    }
  }

  /**
   * What became of the responses to a FETCH.
   *
   * @param isBroken they failed, before their first byte
   * @param isUndecodable some are not among them for the transfer encoding of a part
   * @param missing sequence numbers of messages that are not among them for another reason
   */
  record FetchOutcome(boolean isBroken, boolean isUndecodable, List<Integer> missing) {
    public FetchOutcome {
      missing = List.copyOf(missing);
    }

    /** Whether the client has all that it asked for. */
    boolean isComplete() {
      return !isBroken && !isUndecodable && missing.isEmpty();
    }
  }

  private static CompletionStage<Done> done(CompletionStage<Void> stage) {
    return stage.thenApply(nothing -> Done.done());
  }
}
