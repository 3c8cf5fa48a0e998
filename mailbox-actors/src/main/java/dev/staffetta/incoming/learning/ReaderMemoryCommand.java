package dev.staffetta.incoming.learning;

import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.incoming.learning.ReaderMemoryChange.Forgotten;
import dev.staffetta.incoming.learning.ReaderMemoryChange.Taught;
import dev.staffetta.incoming.learning.ReaderMemoryChange.Unread;
import dev.staffetta.junk.Features;
import dev.staffetta.junk.JunkModel;
import dev.staffetta.junk.Lesson;
import dev.staffetta.ports.ContentId;
import dev.staffetta.sharding.Answer;
import dev.staffetta.sharding.DecidedCommand;
import dev.staffetta.sharding.Decision;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.Question;
import dev.staffetta.sharding.StoredEntity;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for a spam training entity. */
sealed interface ReaderMemoryCommand extends EntityMessage {
  /** A command that may change it. */
  sealed interface Change
      extends ReaderMemoryCommand, DecidedCommand<Lessons, ReaderMemoryChange, Done, Done> {}

  /**
   * The reader judged messages: this is known once it is answered, whatever becomes of the node.
   * What they are like is read afterwards.
   */
  record Judge(
      List<ContentId> contents, boolean isJunk, LocalDate day, ActorRef<Answer<Done>> replyTo)
      implements Change {
    public Judge {
      contents = List.copyOf(contents);
    }

    @Override
    public Decision<ReaderMemoryChange, Done> decide(Lessons lessons, Done nothingElse) {
      List<ReaderMemoryChange> changes = new ArrayList<>();
      for (ContentId content : contents) {
        Optional<Boolean> before = lessons.judged(content);
        if (!before.equals(Optional.of(isJunk))) {
          Optional<Unread> unread = Optional.ofNullable(lessons.unread().get(content));
          if (unread.isPresent()) {
            changes.add(new Taught(content, unread(before.orElseThrow(), day).takenBack()));
          }
          changes.add(
              new Taught(
                  content,
                  unread(isJunk, day),
                  Optional.of(new Unread(unread.map(Unread::learntAsJunk).orElse(before)))));
        }
      }
      return Decision.answer(Done.getInstance(), changes);
    }

    @Override
    public int weightInBytes() {
      return 200 + 100 * contents.size();
    }
  }

  /** By a message of which only is known that it was judged. */
  private static Lesson unread(boolean isJunk, LocalDate day) {
    return new Lesson(ImmutableIntArray.of(), isJunk, false, day);
  }

  /**
   * What a judged message is like. What the reader said of it before is taken back; the same again
   * teaches nothing.
   *
   * @param isUnasked whether he said nothing of it: what he said counts first, however late this
   *     comes
   */
  record Teach(ContentId content, Lesson lesson, boolean isUnasked, ActorRef<Answer<Done>> replyTo)
      implements Change {
    Teach(ContentId content, Lesson lesson, ActorRef<Answer<Done>> replyTo) {
      this(content, lesson, false, replyTo);
    }

    @Override
    public Decision<ReaderMemoryChange, Done> decide(Lessons lessons, Done nothingElse) {
      Optional<Boolean> before = lessons.judged(content);
      if (isUnasked && (before.isPresent() || !lessons.unread().isEmpty())) {
        return Decision.answer(Done.getInstance());
      }
      Optional<Unread> unread = Optional.ofNullable(lessons.unread().get(content));
      if (unread.isEmpty() && before.equals(Optional.of(lesson.isJunk()))) {
        return Decision.answer(Done.getInstance());
      }
      List<ReaderMemoryChange> changes = new ArrayList<>();
      if (unread.isPresent()) {
        changes.add(new Taught(content, unread(before.orElseThrow(), lesson.day()).takenBack()));
      }
      unread
          .map(Unread::learntAsJunk)
          .orElse(before)
          .ifPresent(
              isJunk ->
                  changes.add(
                      new Taught(
                          content,
                          new Lesson(lesson.features(), isJunk, false, lesson.day()).takenBack())));
      changes.add(new Taught(content, lesson));
      return Decision.answer(Done.getInstance(), changes);
    }
  }

  /** A message that was judged is gone, or cannot be read: nothing is learnt from it. */
  record GiveUp(ContentId content, ActorRef<Answer<Done>> replyTo) implements Change, ToItself {
    @Override
    public Decision<ReaderMemoryChange, Done> decide(Lessons lessons, Done nothingElse) {
      return Decision.answer(
          Done.getInstance(),
          lessons.unread().containsKey(content)
              ? List.of(
                  new Taught(
                      content,
                      unread(lessons.judged(content).orElseThrow(), LocalDate.EPOCH).takenBack()))
              : List.of());
    }
  }

  /** The account is another's from now on. */
  record Forget(ActorRef<Answer<Done>> replyTo) implements Change {
    @Override
    public Decision<ReaderMemoryChange, Done> decide(Lessons lessons, Done nothingElse) {
      return lessons.isEmpty()
          ? Decision.answer(Done.getInstance())
          : Decision.answer(Done.getInstance(), List.of(new Forgotten()));
    }
  }

  /**
   * What is known of a message's features. Nobody is asked whether that is the newest: a lesson
   * more or less decides little, and the question would cost more than the mail's delivery.
   */
  record Recall(ImmutableIntArray features, ActorRef<Answer<JunkModel>> replyTo)
      implements ReaderMemoryCommand, Question<JunkModel> {}

  /**
   * What a judged message is like.
   *
   * @param features empty: it is gone
   * @param isRead otherwise nobody could say now
   */
  record HasRead(ContentId content, Optional<Features> features, boolean isRead)
      implements ReaderMemoryCommand, ToItself {}

  /** What the store has of it. */
  record StoreSaid(OptionalLong sequenceNumber)
      implements ReaderMemoryCommand, StoredEntity.StoreWord {}

  /** To itself. */
  enum Signal implements ReaderMemoryCommand, ToItself {
    /** Write what has been gathered. */
    FLUSH,
    /** Nobody has asked for a while. */
    IDLE,
    /** Read what was judged. */
    READ,
    /** Leave. */
    STOP
  }
}
