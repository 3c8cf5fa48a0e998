package dev.staffetta.imap.session;

import dev.staffetta.imap.metadata.Annotations;
import dev.staffetta.imap.search.SearchRequest;
import dev.staffetta.imap.sort.Conversation;
import dev.staffetta.imap.sort.SortKey;
import dev.staffetta.imap.sort.ThreadAlgorithm;
import dev.staffetta.ports.AccountId;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.FolderTree;
import dev.staffetta.ports.MailboxId;
import dev.staffetta.ports.MailboxStatus;
import dev.staffetta.ports.Mailboxes;
import dev.staffetta.ports.Message;
import dev.staffetta.ports.Notes;
import dev.staffetta.ports.OpenMailbox;
import dev.staffetta.ports.Quotas;
import dev.staffetta.ports.SpecialUse;
import dev.staffetta.ports.Spool;
import dev.staffetta.ports.StoreMode;
import dev.staffetta.ports.UidSet;
import dev.staffetta.wire.Login;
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
public sealed interface Effect<T> extends SessionEffect<Surroundings, T> {
  /** Is this the password? */
  record LogIn(String user, String password, InetAddress client) implements Effect<Login> {
    @Override
    public CompletionStage<Login> run(Surroundings surroundings) {
      return surroundings.logIn(user, password, client);
    }

    /** Without the password, which no log must show. */
    @Override
    public String toString() {
      return "LogIn[" + user + "]";
    }
  }

  /** Which mailboxes are there? */
  record ReadTree(AccountId account) implements Effect<FolderTree> {
    @Override
    public CompletionStage<FolderTree> run(Surroundings surroundings) {
      return surroundings.folders().tree(account);
    }
  }

  /** What does the account have, and what may it? */
  record ReadQuota(AccountId account) implements Effect<Quotas.Quota> {
    @Override
    public CompletionStage<Quotas.Quota> run(Surroundings surroundings) {
      return surroundings.quotas().quota(account);
    }
  }

  /** Has the account room for so many octets more? */
  record HasRoom(AccountId account, long octets) implements Effect<Boolean> {
    @Override
    public CompletionStage<Boolean> run(Surroundings surroundings) {
      return surroundings.quotas().hasRoom(account, octets);
    }
  }

  /** What is noted of the account and its mailboxes? */
  record ReadAnnotations(AccountId account) implements Effect<Annotations> {
    @Override
    public CompletionStage<Annotations> run(Surroundings surroundings) {
      return surroundings.notes().read(account, Annotations.NOTE).thenApply(Annotations::read);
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
      implements Effect<Boolean> {
    @Override
    public CompletionStage<Boolean> run(Surroundings surroundings) {
      return surroundings
          .notes()
          .change(
              account,
              Annotations.NOTE,
              note -> {
                Annotations changed = Annotations.read(note).among(mailboxes).with(mailbox, values);
                return changed.areFew()
                    ? Notes.Change.none(changed.note(), true)
                    : Notes.Change.none(note, false);
              });
    }
  }

  /** Makes a mailbox. */
  record CreateMailbox(AccountId account, String name, Optional<SpecialUse> use)
      implements Effect<MailboxId> {
    @Override
    public CompletionStage<MailboxId> run(Surroundings surroundings) {
      return surroundings.folders().create(account, name, use);
    }
  }

  /** Deletes a mailbox. */
  record DeleteMailbox(AccountId account, String name) implements Effect<Done> {
    @Override
    public CompletionStage<Done> run(Surroundings surroundings) {
      return done(surroundings.folders().delete(account, name));
    }
  }

  /** Renames a mailbox. */
  record RenameMailbox(AccountId account, String from, String to) implements Effect<Done> {
    @Override
    public CompletionStage<Done> run(Surroundings surroundings) {
      return done(surroundings.folders().rename(account, from, to));
    }
  }

  /** Says what a mailbox is for. */
  record Arrange(AccountId account, String name, Optional<SpecialUse> use, OptionalInt sortOrder)
      implements Effect<Done> {
    @Override
    public CompletionStage<Done> run(Surroundings surroundings) {
      return done(surroundings.folders().arrange(account, name, use, sortOrder));
    }
  }

  /** Adds a name to the subscriptions. */
  record Subscribe(AccountId account, String name) implements Effect<Done> {
    @Override
    public CompletionStage<Done> run(Surroundings surroundings) {
      return done(surroundings.folders().subscribe(account, name));
    }
  }

  /** Takes a name from the subscriptions. */
  record Unsubscribe(AccountId account, String name) implements Effect<Done> {
    @Override
    public CompletionStage<Done> run(Surroundings surroundings) {
      return done(surroundings.folders().unsubscribe(account, name));
    }
  }

  /**
   * Opens a mailbox; what happens in it comes as {@link Input.Stands} and {@link Input.Gone}.
   *
   * @param subscription a number that no other opening of this session has
   */
  record Open(MailboxId mailbox, Mailboxes.Access access, long subscription)
      implements Effect<OpenMailbox> {
    @Override
    public CompletionStage<OpenMailbox> run(Surroundings surroundings) {
      return surroundings.open(mailbox, access, subscription);
    }
  }

  /** Ends an opening. */
  record CloseMailbox(OpenMailbox mailbox) implements Effect<Done> {
    @Override
    public CompletionStage<Done> run(Surroundings surroundings) {
      mailbox.close();
      return CompletableFuture.completedFuture(Done.done());
    }
  }

  /** How does this mailbox stand, in numbers? */
  record Status(MailboxId mailbox) implements Effect<MailboxStatus> {
    @Override
    public CompletionStage<MailboxStatus> run(Surroundings surroundings) {
      return surroundings.mailboxes().status(mailbox);
    }
  }

  /** At which modseq does this mailbox stand? */
  record HighestModseq(MailboxId mailbox) implements Effect<Long> {
    @Override
    public CompletionStage<Long> run(Surroundings surroundings) {
      return surroundings.mailboxes().highestModseq(mailbox);
    }
  }

  /** Starts to take a message in. */
  record StartMessage(boolean isBinary) implements Effect<Spool.Writer> {
    @Override
    public CompletionStage<Spool.Writer> run(Surroundings surroundings) {
      return CompletableFuture.completedFuture(surroundings.startMessage(isBinary));
    }
  }

  /** The next bytes of the message. */
  record TakeChunk(Spool.Writer message, ByteString bytes) implements Effect<Done> {
    @Override
    public CompletionStage<Done> run(Surroundings surroundings) {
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
      implements Effect<Mailboxes.Appended> {
    @Override
    public CompletionStage<Mailboxes.Appended> run(Surroundings surroundings) {
      return WholeMessage.place(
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
  record Keep(Spool.Writer message, AccountId account) implements Effect<Kept> {
    @Override
    public CompletionStage<Kept> run(Surroundings surroundings) {
      return WholeMessage.place(
          surroundings,
          message,
          spooled ->
              surroundings
                  .contents()
                  .keep(account, spooled)
                  .thenApply(done -> new Kept(spooled.content(), spooled.size())));
    }
  }

  /** A content that is kept, though no mailbox has it. */
  record Kept(ContentId content, long size) {}

  /** Puts messages that were kept into a mailbox, all or none. */
  record AppendAll(MailboxId mailbox, List<Message> messages)
      implements Effect<Mailboxes.Appended> {
    public AppendAll {
      messages = List.copyOf(messages);
    }

    @Override
    public CompletionStage<Mailboxes.Appended> run(Surroundings surroundings) {
      return surroundings.mailboxes().append(mailbox, messages, ContentId.random());
    }
  }

  /** Gives a message up. */
  record Discard(Spool.Writer message) implements Effect<Done> {
    @Override
    public CompletionStage<Done> run(Surroundings surroundings) {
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
      implements Effect<Mailboxes.Stored> {
    @Override
    public CompletionStage<Mailboxes.Stored> run(Surroundings surroundings) {
      return surroundings.mailboxes().store(mailbox, uids, mode, flags, unchangedSince);
    }
  }

  /** Removes messages. */
  record Expunge(MailboxId mailbox, Mailboxes.Expunge which) implements Effect<Mailboxes.Expunged> {
    @Override
    public CompletionStage<Mailboxes.Expunged> run(Surroundings surroundings) {
      return surroundings.mailboxes().expunge(mailbox, which);
    }
  }

  /** Copies messages. */
  record Copy(MailboxId from, UidSet uids, MailboxId to) implements Effect<Mailboxes.Copied> {
    @Override
    public CompletionStage<Mailboxes.Copied> run(Surroundings surroundings) {
      return surroundings.mailboxes().copy(from, uids, to, ContentId.random());
    }
  }

  /** Moves messages. */
  record Move(MailboxId from, UidSet uids, MailboxId to) implements Effect<Mailboxes.Copied> {
    @Override
    public CompletionStage<Mailboxes.Copied> run(Surroundings surroundings) {
      return surroundings.mailboxes().move(from, uids, to, ContentId.random());
    }
  }

  /** Which messages match? Answered by their UIDs. */
  record Search(SearchRequest request) implements Effect<UidSet> {
    @Override
    public CompletionStage<UidSet> run(Surroundings surroundings) {
      return surroundings.search(request);
    }
  }

  /** Which messages match, in which order? Answered by their sequence numbers. */
  record Sort(SearchRequest request, List<SortKey> order) implements Effect<List<Integer>> {
    public Sort {
      order = List.copyOf(order);
    }

    @Override
    public CompletionStage<List<Integer>> run(Surroundings surroundings) {
      return surroundings.sort(request, order);
    }
  }

  /** Which conversations do the messages make that match? */
  record Threads(SearchRequest request, ThreadAlgorithm algorithm)
      implements Effect<List<Conversation>> {
    @Override
    public CompletionStage<List<Conversation>> run(Surroundings surroundings) {
      return surroundings.thread(request, algorithm);
    }
  }

  /**
   * Waits until events have told how the mailbox stood at a modseq or later, but not for ever.
   * Answered by how it stands as far as they told.
   */
  record AwaitView(long subscription, long modseq) implements Effect<Input.Stands> {
    @Override
    public CompletionStage<Input.Stands> run(Surroundings surroundings) {
      return surroundings.viewAt(subscription, modseq);
    }
  }

  /** Waits until the client has taken the reply with this ticket. */
  record AwaitTaken(long ticket) implements Effect<Taken> {
    @Override
    public CompletionStage<Taken> run(Surroundings surroundings) {
      return surroundings.taken(ticket);
    }
  }

  /**
   * What became of the responses to a FETCH.
   *
   * @param isBroken they failed, before their first byte
   * @param isUndecodable some are not among them for the transfer encoding of a part
   * @param missing sequence numbers of messages that are not among them for another reason
   */
  record Taken(boolean isBroken, boolean isUndecodable, List<Integer> missing) {
    public Taken {
      missing = List.copyOf(missing);
    }

    /** Whether the client has all that it asked for. */
    boolean isWhole() {
      return !isBroken && !isUndecodable && missing.isEmpty();
    }
  }

  private static CompletionStage<Done> done(CompletionStage<Void> stage) {
    return stage.thenApply(nothing -> Done.done());
  }
}
