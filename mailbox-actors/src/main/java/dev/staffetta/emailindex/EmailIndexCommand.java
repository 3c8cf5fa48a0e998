package dev.staffetta.emailindex;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.staffetta.jmap.mail.index.AccountEmailIndex;
import dev.staffetta.model.ContentId;
import dev.staffetta.model.EmailSearchQuery;
import dev.staffetta.ports.ChangeFeed;
import dev.staffetta.ports.EmailIndex;
import dev.staffetta.sharding.ChunkedReply;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntityRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;

/** A command for an account's Email index: the queries of {@link EmailIndex}. */
@JsonTypeName("MailsCommand")
sealed interface EmailIndexCommand extends EntityMessage {
  /**
   * A question that the index answers.
   *
   * @param <R> what is answered
   */
  sealed interface IndexQuery<R> extends EmailIndexCommand, EntityRequest<R> {
    CompletionStage<R> answer(AccountEmailIndex index);

    /** The answer in parts, where it may be too large for one message between nodes. */
    default Optional<ChunkedReply<R>> chunked(R answer) {
      return Optional.empty();
    }
  }

  /** {@link EmailIndex#emails}. */
  @JsonTypeName("MailsCommand.GetMails")
  record GetEmails(List<ContentId> ids, ActorRef<EntityReply<EmailIndex.EmailList>> replyTo)
      implements IndexQuery<EmailIndex.EmailList> {
    @Override
    public CompletionStage<EmailIndex.EmailList> answer(AccountEmailIndex index) {
      return index.mails(ids);
    }

    @Override
    public Optional<ChunkedReply<EmailIndex.EmailList>> chunked(EmailIndex.EmailList answer) {
      return Optional.of(new EmailsChunkedReply(answer));
    }
  }

  /** {@link EmailIndex#threads}. */
  record GetThreads(List<Long> ids, ActorRef<EntityReply<EmailIndex.ThreadList>> replyTo)
      implements IndexQuery<EmailIndex.ThreadList> {
    @Override
    public CompletionStage<EmailIndex.ThreadList> answer(AccountEmailIndex index) {
      return index.threads(ids);
    }

    @Override
    public Optional<ChunkedReply<EmailIndex.ThreadList>> chunked(EmailIndex.ThreadList answer) {
      return Optional.of(new ThreadsChunkedReply(answer));
    }
  }

  /** {@link EmailIndex#folders}. */
  record GetFolders(ActorRef<EntityReply<EmailIndex.FolderList>> replyTo)
      implements IndexQuery<EmailIndex.FolderList> {
    @Override
    public CompletionStage<EmailIndex.FolderList> answer(AccountEmailIndex index) {
      return index.folders();
    }

    @Override
    public Optional<ChunkedReply<EmailIndex.FolderList>> chunked(EmailIndex.FolderList answer) {
      return Optional.of(new FoldersChunkedReply(answer));
    }
  }

  /** {@link EmailIndex#changes}. */
  record GetChanges(
      String since, int most, ActorRef<EntityReply<EmailIndex.EmailChangeList>> replyTo)
      implements IndexQuery<EmailIndex.EmailChangeList> {
    @Override
    public CompletionStage<EmailIndex.EmailChangeList> answer(AccountEmailIndex index) {
      return index.changes(since, most);
    }
  }

  /** {@link EmailIndex#threadChanges}. */
  record GetThreadChanges(
      String since, int most, ActorRef<EntityReply<EmailIndex.ThreadChanges>> replyTo)
      implements IndexQuery<EmailIndex.ThreadChanges> {
    @Override
    public CompletionStage<EmailIndex.ThreadChanges> answer(AccountEmailIndex index) {
      return index.threadChanges(since, most);
    }
  }

  /** {@link EmailIndex#folderChanges}. */
  record GetFolderChanges(
      String since, int most, ActorRef<EntityReply<EmailIndex.FolderChanges>> replyTo)
      implements IndexQuery<EmailIndex.FolderChanges> {
    @Override
    public CompletionStage<EmailIndex.FolderChanges> answer(AccountEmailIndex index) {
      return index.folderChanges(since, most);
    }
  }

  /** {@link EmailIndex#find}. */
  record Find(
      EmailSearchQuery query,
      EmailSearchQuery.Window window,
      ActorRef<EntityReply<EmailIndex.QueryResult>> replyTo)
      implements IndexQuery<EmailIndex.QueryResult> {
    @Override
    public CompletionStage<EmailIndex.QueryResult> answer(AccountEmailIndex index) {
      return index.find(query, window);
    }
  }

  /** {@link EmailIndex#findChanges}. */
  record FindChanges(
      EmailSearchQuery query,
      String since,
      Optional<ContentId> upTo,
      int most,
      ActorRef<EntityReply<EmailIndex.QueryDelta>> replyTo)
      implements IndexQuery<EmailIndex.QueryDelta> {
    @Override
    public CompletionStage<EmailIndex.QueryDelta> answer(AccountEmailIndex index) {
      return index.findChanges(query, since, upTo, most);
    }
  }

  /** {@link EmailIndex#states}. */
  record GetStates(ActorRef<EntityReply<EmailIndex.AccountStates>> replyTo)
      implements IndexQuery<EmailIndex.AccountStates> {
    @Override
    public CompletionStage<EmailIndex.AccountStates> answer(AccountEmailIndex index) {
      return index.states();
    }
  }

  /**
   * A query of {@link EmailIndex#restrictedTo}. It is a type of its own, not an optional component
   * of each query: a node that does not know it must refuse it, not answer without the restriction.
   */
  record Restricted<R>(Set<Long> mailboxes, IndexQuery<R> query, ActorRef<EntityReply<R>> replyTo)
      implements IndexQuery<R> {
    @Override
    public CompletionStage<R> answer(AccountEmailIndex index) {
      return query.answer(index.restrictedTo(mailboxes));
    }

    @Override
    public Optional<ChunkedReply<R>> chunked(R answer) {
      return query.chunked(answer);
    }
  }

  /** {@link EmailIndex#threadsOf}. */
  record GetThreadsOf(List<ContentId> messages, ActorRef<EntityReply<ThreadNumbers>> replyTo)
      implements IndexQuery<ThreadNumbers> {
    @Override
    public CompletionStage<ThreadNumbers> answer(AccountEmailIndex index) {
      return index.threadsOf(messages).thenApply(ThreadNumbers::new);
    }
  }

  /** Threads, in the order in which their messages were named. */
  record ThreadNumbers(List<Long> threads) {
    public ThreadNumbers {
      threads = List.copyOf(threads);
    }
  }

  /**
   * Has somebody told how the account stands, now and whenever that is otherwise, until he ends.
   *
   * @param follower is watched
   */
  @JsonTypeName("MailsCommand.Follow")
  record Subscribe(ActorRef<StateNotification> follower) implements EmailIndexCommand {}

  /** What an index tells its followers: how the account stands, and who says so. */
  @JsonTypeName("MailsCommand.Standing")
  record StateNotification(EmailIndex.AccountStates states, ActorRef<EmailIndexCommand> index)
      implements Notification {
    @Override
    public boolean repeats(Notification earlier) {
      return earlier instanceof StateNotification other && other.states().equals(states);
    }
  }

  /** What an index tells a subscriber. */
  sealed interface Notification extends EmailIndexCommand {
    /** The incarnation that tells it. */
    ActorRef<EmailIndexCommand> index();

    /** Whether it says nothing new to a subscriber that has had an earlier one. */
    boolean repeats(Notification earlier);
  }

  /** {@link ChangeFeed#subscribe}. The subscriber is watched. */
  record SubscribeToWrites(ActorRef<WriteNotification> subscriber) implements EmailIndexCommand {}

  /** How often the account was written since this incarnation of its index started. */
  record WriteNotification(long writes, ActorRef<EmailIndexCommand> index) implements Notification {
    @Override
    public boolean repeats(Notification earlier) {
      return equals(earlier);
    }
  }

  /** A subscriber to writes has ended. */
  record UnsubscribeFromWrites(ActorRef<WriteNotification> subscriber)
      implements EmailIndexCommand, LocalOnly {}

  /** {@link ChangeFeed#versions}. */
  record GetVersions(List<Long> mailboxes, ActorRef<EntityReply<ChangeFeed.Versions>> replyTo)
      implements IndexQuery<ChangeFeed.Versions> {
    @Override
    public CompletionStage<ChangeFeed.Versions> answer(AccountEmailIndex index) {
      return index.versions(mailboxes);
    }
  }

  /** A follower has ended. */
  record Unsubscribe(ActorRef<StateNotification> follower)
      implements EmailIndexCommand, LocalOnly {}

  /** How the account was found to stand. */
  record StatesRead(Optional<EmailIndex.AccountStates> states)
      implements EmailIndexCommand, LocalOnly {}

  /** The index has answered a question. */
  record QueryFinished<R>(IndexQuery<R> question, EntityReply<R> answer)
      implements EmailIndexCommand, LocalOnly {}

  /** To itself. */
  enum Signal implements EmailIndexCommand, LocalOnly {
    /** Something of the account was written. */
    WRITTEN,
    /** Look how the account stands. */
    LOOK,
    /** Tell the subscribers to writes. */
    PUBLISH,
    /** Nobody has asked for a while. */
    IDLE,
    /** Leave. */
    STOP
  }
}
