package dev.staffetta.mails;

import dev.staffetta.jmap.mail.index.MailIndex;
import dev.staffetta.ports.ContentId;
import dev.staffetta.ports.MailQuery;
import dev.staffetta.ports.Mails;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Parcel;
import dev.staffetta.sharding.Question;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;

/** A command for an account's Email index: the queries of {@link Mails}. */
sealed interface MailsCommand extends EntityMessage {
  /**
   * A question that the index answers.
   *
   * @param <R> what is answered
   */
  sealed interface Asked<R> extends MailsCommand, Question<R> {
    CompletionStage<R> answer(MailIndex index);

    /** The answer in parts, where it may be too large for one message between nodes. */
    default Optional<Parcel<R>> divided(R answer) {
      return Optional.empty();
    }
  }

  /** {@link Mails#mails}. */
  record GetMails(List<ContentId> ids, ActorRef<Answer<Mails.MailList>> replyTo)
      implements Asked<Mails.MailList> {
    @Override
    public CompletionStage<Mails.MailList> answer(MailIndex index) {
      return index.mails(ids);
    }

    @Override
    public Optional<Parcel<Mails.MailList>> divided(Mails.MailList answer) {
      return Optional.of(new MailsParcel(answer));
    }
  }

  /** {@link Mails#threads}. */
  record GetThreads(List<Long> ids, ActorRef<Answer<Mails.ThreadList>> replyTo)
      implements Asked<Mails.ThreadList> {
    @Override
    public CompletionStage<Mails.ThreadList> answer(MailIndex index) {
      return index.threads(ids);
    }

    @Override
    public Optional<Parcel<Mails.ThreadList>> divided(Mails.ThreadList answer) {
      return Optional.of(new ThreadsParcel(answer));
    }
  }

  /** {@link Mails#folders}. */
  record GetFolders(ActorRef<Answer<Mails.FolderList>> replyTo) implements Asked<Mails.FolderList> {
    @Override
    public CompletionStage<Mails.FolderList> answer(MailIndex index) {
      return index.folders();
    }

    @Override
    public Optional<Parcel<Mails.FolderList>> divided(Mails.FolderList answer) {
      return Optional.of(new FoldersParcel(answer));
    }
  }

  /** {@link Mails#changes}. */
  record GetChanges(String since, int most, ActorRef<Answer<Mails.MailChanges>> replyTo)
      implements Asked<Mails.MailChanges> {
    @Override
    public CompletionStage<Mails.MailChanges> answer(MailIndex index) {
      return index.changes(since, most);
    }
  }

  /** {@link Mails#threadChanges}. */
  record GetThreadChanges(String since, int most, ActorRef<Answer<Mails.ThreadChanges>> replyTo)
      implements Asked<Mails.ThreadChanges> {
    @Override
    public CompletionStage<Mails.ThreadChanges> answer(MailIndex index) {
      return index.threadChanges(since, most);
    }
  }

  /** {@link Mails#folderChanges}. */
  record GetFolderChanges(String since, int most, ActorRef<Answer<Mails.FolderChanges>> replyTo)
      implements Asked<Mails.FolderChanges> {
    @Override
    public CompletionStage<Mails.FolderChanges> answer(MailIndex index) {
      return index.folderChanges(since, most);
    }
  }

  /** {@link Mails#find}. */
  record Find(MailQuery query, MailQuery.Window window, ActorRef<Answer<Mails.Found>> replyTo)
      implements Asked<Mails.Found> {
    @Override
    public CompletionStage<Mails.Found> answer(MailIndex index) {
      return index.find(query, window);
    }
  }

  /** {@link Mails#findChanges}. */
  record FindChanges(
      MailQuery query,
      String since,
      Optional<ContentId> upTo,
      int most,
      ActorRef<Answer<Mails.FoundChanges>> replyTo)
      implements Asked<Mails.FoundChanges> {
    @Override
    public CompletionStage<Mails.FoundChanges> answer(MailIndex index) {
      return index.findChanges(query, since, upTo, most);
    }
  }

  /** {@link Mails#threadsOf}. */
  record GetThreadsOf(List<ContentId> messages, ActorRef<Answer<ThreadNumbers>> replyTo)
      implements Asked<ThreadNumbers> {
    @Override
    public CompletionStage<ThreadNumbers> answer(MailIndex index) {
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
  record Follow(ActorRef<Standing> follower) implements MailsCommand {}

  /** What an index tells its followers: how the account stands, and who says so. */
  record Standing(Mails.States states, ActorRef<MailsCommand> index) implements MailsCommand {}

  /** A follower has ended. */
  record Unfollow(ActorRef<Standing> follower) implements MailsCommand, ToItself {}

  /** How the account was found to stand. */
  record Found(Optional<Mails.States> states) implements MailsCommand, ToItself {}

  /** The index has answered a question. */
  record Answered<R>(Asked<R> question, Answer<R> answer) implements MailsCommand, ToItself {}

  /** To itself. */
  enum Signal implements MailsCommand, ToItself {
    /** Something of the account was written. */
    WRITTEN,
    /** Look how the account stands. */
    LOOK,
    /** Nobody has asked for a while. */
    IDLE,
    /** Leave. */
    STOP
  }
}
