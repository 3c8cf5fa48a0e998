package dev.staffetta.imap.session;

import dev.staffetta.imap.acl.FolderAccess;
import dev.staffetta.imap.metadata.MetadataAnnotations;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.FolderTree;
import dev.staffetta.model.MailboxId;
import dev.staffetta.model.Message;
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
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.util.ByteString;

/**
 * An operation that a session requests from the ports or from its own connection.
 *
 * @param <T> the type of the result
 */
public sealed interface ImapEffect<T> extends SessionEffect<ImapEnvironment, T> {
  /** Authenticates the client's credentials. */
  record LogIn(ClientCredentials credentials, InetAddress client)
      implements ImapEffect<ConnectionLogin> {
    @Override
    public CompletionStage<ConnectionLogin> run(ImapEnvironment environment) {
      return environment.logIn(credentials, client);
    }
  }

  /** Reads the account's own folder tree. See also {@link ReadVisibleFolders}. */
  record ReadFolderTree(AccountId account) implements ImapEffect<FolderTree> {
    @Override
    public CompletionStage<FolderTree> run(ImapEnvironment environment) {
      return environment.folders().tree(account);
    }
  }

  /** Reads the account's quota usage and limit. */
  record ReadQuota(AccountId account) implements ImapEffect<Quotas.Quota> {
    @Override
    public CompletionStage<Quotas.Quota> run(ImapEnvironment environment) {
      return environment.quotas().quota(account);
    }
  }

  /** Checks whether the account's quota has room for this many more octets. */
  record CheckQuota(AccountId account, long octets) implements ImapEffect<Boolean> {
    @Override
    public CompletionStage<Boolean> run(ImapEnvironment environment) {
      return environment.quotas().hasRoom(account, octets);
    }
  }

  /** Reads the METADATA annotations of the account and its mailboxes. */
  record ReadAnnotations(AccountId account) implements ImapEffect<MetadataAnnotations> {
    @Override
    public CompletionStage<MetadataAnnotations> run(ImapEnvironment environment) {
      return environment.accountData().read(account, MetadataAnnotations.CODEC);
    }
  }

  /**
   * Changes a mailbox's annotations; the result is false if that would exceed the limits. Only at
   * the limits is the folder tree read, to drop the annotations of deleted mailboxes.
   *
   * @param values by entry name; an empty value removes the entry
   */
  record Annotate(AccountId account, long mailbox, Map<String, Optional<ByteString>> values)
      implements ImapEffect<Boolean> {
    @Override
    public CompletionStage<Boolean> run(ImapEnvironment environment) {
      return store(environment, UnaryOperator.identity())
          .thenCompose(
              isStored ->
                  isStored
                      ? CompletableFuture.completedStage(true)
                      : environment
                          .folders()
                          .tree(account)
                          .thenCompose(
                              tree -> store(environment, all -> all.makeRoom(numbers(tree)))));
    }

    private static Set<Long> numbers(FolderTree tree) {
      return tree.folders().values().stream()
          .flatMap(folder -> folder.mailbox().stream())
          .map(MailboxId::number)
          .collect(Collectors.toSet());
    }

    private CompletionStage<Boolean> store(
        ImapEnvironment environment, UnaryOperator<MetadataAnnotations> makeRoom) {
      return environment
          .accountData()
          .change(
              account,
              MetadataAnnotations.CODEC,
              stored -> {
                MetadataAnnotations changed = makeRoom.apply(stored.with(mailbox, values));
                return changed.isWithinLimits() ? Change.to(changed, true) : Change.none(false);
              });
    }
  }

  record CreateMailbox(AccountId account, String name, Optional<SpecialUse> use)
      implements ImapEffect<MailboxId> {
    @Override
    public CompletionStage<MailboxId> run(ImapEnvironment environment) {
      return environment.folders().create(account, name, use);
    }
  }

  record DeleteMailbox(AccountId account, String name) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      return done(environment.folders().delete(account, name));
    }
  }

  record RenameMailbox(AccountId account, String from, String to) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      return done(environment.folders().rename(account, from, to));
    }
  }

  /** Sets a mailbox's special-use attribute and sort order. */
  record SetSpecialUse(
      AccountId account, String name, Optional<SpecialUse> use, OptionalInt sortOrder)
      implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      return done(environment.folders().setUseAndSortOrder(account, name, use, sortOrder));
    }
  }

  record Subscribe(AccountId account, String name) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      return done(environment.folders().subscribe(account, name));
    }
  }

  /** Removes a name from the subscriptions. */
  record Unsubscribe(AccountId account, String name) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      return done(environment.folders().unsubscribe(account, name));
    }
  }

  /**
   * Opens a mailbox, whose changes arrive as {@link SelectedMailboxEvent.ViewUpdated} and {@link
   * SelectedMailboxEvent.MailboxGone}.
   *
   * @param subscription a number that is unique within the session
   */
  record OpenSelectedMailbox(MailboxId mailbox, Mailboxes.Access access, long subscription)
      implements ImapEffect<OpenMailbox> {
    @Override
    public CompletionStage<OpenMailbox> run(ImapEnvironment environment) {
      return environment.open(mailbox, access, subscription);
    }
  }

  /**
   * Starts delivering the events of a mailbox that is selected. An earlier event would be
   * discarded.
   */
  record FollowMailbox(long subscription, OpenMailbox open) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      environment.follow(subscription, open);
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /**
   * Watches the rights on a shared mailbox; changes arrive as {@link
   * SelectedMailboxEvent.RightsChanged}.
   */
  record WatchRights(AccountId user, FolderAccess mailbox, long subscription)
      implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      environment.watchRights(user, mailbox, subscription);
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** Gives back the memory of the search result that was saved as {@code $}. */
  record ReleaseSavedResult() implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      environment.searchMemory().releaseSavedResult();
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** Ends {@link WatchRights}. */
  record StopWatchingRights() implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      environment.stopWatchingRights();
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** Closes an open mailbox, ending its subscription. */
  record CloseMailbox(OpenMailbox mailbox) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      mailbox.close();
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** Reads a mailbox's highest modseq. */
  record HighestModseq(MailboxId mailbox) implements ImapEffect<Long> {
    @Override
    public CompletionStage<Long> run(ImapEnvironment environment) {
      return environment.mailboxes().highestModseq(mailbox);
    }
  }

  /** Starts spooling an incoming message. */
  record StartMessage(AccountId owner, boolean isBinary) implements ImapEffect<Spool.Writer> {
    @Override
    public CompletionStage<Spool.Writer> run(ImapEnvironment environment) {
      return CompletableFuture.completedFuture(environment.startMessage(owner, isBinary));
    }
  }

  /** Writes the next chunk of the message to the spool. */
  record WriteChunk(Spool.Writer message, ByteString bytes) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
      return done(message.append(bytes));
    }
  }

  /**
   * Adds a completely spooled message to a mailbox.
   *
   * @param replaced the UID of a message in that mailbox that it replaces
   */
  record Append(
      Spool.Writer message,
      MailboxId mailbox,
      OptionalLong replaced,
      Set<String> flags,
      Instant internalDate)
      implements ImapEffect<Mailboxes.Appended> {
    @Override
    public CompletionStage<Mailboxes.Appended> run(ImapEnvironment environment) {
      return SpooledMessageFinisher.finishAndStore(
          environment,
          message,
          spooled ->
              replaced.isPresent()
                  ? environment
                      .mailboxes()
                      .replace(mailbox, replaced.getAsLong(), spooled, flags, internalDate)
                  : environment.mailboxes().append(mailbox, spooled, flags, internalDate));
    }
  }

  /**
   * Stores the content of a completely spooled MULTIAPPEND message, without adding it to a mailbox
   * yet.
   */
  record StoreContent(Spool.Writer message, AccountId account)
      implements ImapEffect<StoredAppendContent> {
    @Override
    public CompletionStage<StoredAppendContent> run(ImapEnvironment environment) {
      return SpooledMessageFinisher.finishAndStore(
          environment,
          message,
          spooled ->
              environment
                  .contents()
                  .keep(account, spooled)
                  .thenApply(done -> new StoredAppendContent(spooled.content(), spooled.size())));
    }
  }

  /** Content that is stored but not yet in any mailbox. */
  record StoredAppendContent(ContentId content, long size) {}

  /** Adds already stored messages to a mailbox atomically. */
  record AppendAll(MailboxId mailbox, List<Message> messages)
      implements ImapEffect<Mailboxes.Appended> {
    public AppendAll {
      messages = List.copyOf(messages);
    }

    @Override
    public CompletionStage<Mailboxes.Appended> run(ImapEnvironment environment) {
      return environment.mailboxes().append(mailbox, messages, ContentId.random());
    }
  }

  /** Discards a spooled message. */
  record Discard(Spool.Writer message) implements ImapEffect<Done> {
    @Override
    public CompletionStage<Done> run(ImapEnvironment environment) {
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
    public CompletionStage<Mailboxes.Stored> run(ImapEnvironment environment) {
      return environment.mailboxes().store(mailbox, uids, mode, flags, unchangedSince);
    }
  }

  record Expunge(MailboxId mailbox, Mailboxes.Expunge which)
      implements ImapEffect<Mailboxes.Expunged> {
    @Override
    public CompletionStage<Mailboxes.Expunged> run(ImapEnvironment environment) {
      return environment.mailboxes().expunge(mailbox, which);
    }
  }

  record Copy(MailboxId from, UidSet uids, MailboxId to, FolderTree folders)
      implements ImapEffect<Mailboxes.Copied> {
    @Override
    public CompletionStage<Mailboxes.Copied> run(ImapEnvironment environment) {
      return environment.mailboxes().copy(from, uids, to, ContentId.random(), folders);
    }
  }

  record Move(MailboxId from, UidSet uids, MailboxId to, FolderTree folders)
      implements ImapEffect<Mailboxes.Copied> {
    @Override
    public CompletionStage<Mailboxes.Copied> run(ImapEnvironment environment) {
      return environment.mailboxes().move(from, uids, to, ContentId.random(), folders);
    }
  }

  /**
   * Waits until the session's view has reached a modseq, or a timeout passes. The result is the
   * latest known view.
   */
  record AwaitView(long subscription, long modseq)
      implements ImapEffect<SelectedMailboxEvent.ViewUpdated> {
    @Override
    public CompletionStage<SelectedMailboxEvent.ViewUpdated> run(ImapEnvironment environment) {
      return environment.viewAt(subscription, modseq);
    }
  }

  /** Waits until the client has consumed the reply with this ticket. */
  record AwaitConsumed(long ticket) implements ImapEffect<FetchOutcome> {
    @Override
    public CompletionStage<FetchOutcome> run(ImapEnvironment environment) {
      return environment.awaitConsumed(ticket);
    }
  }

  /**
   * The outcome of sending the responses to a FETCH.
   *
   * @param isBroken whether the responses failed before their first byte
   * @param isUndecodable whether some messages were omitted because of a part's transfer encoding
   * @param missing the sequence numbers of messages omitted for another reason
   */
  record FetchOutcome(boolean isBroken, boolean isUndecodable, BitSet missing) {

    /** Whether every requested response was sent. */
    boolean isComplete() {
      return !isBroken && !isUndecodable && missing.isEmpty();
    }
  }

  private static CompletionStage<Done> done(CompletionStage<Void> stage) {
    return stage.thenApply(nothing -> Done.done());
  }
}
