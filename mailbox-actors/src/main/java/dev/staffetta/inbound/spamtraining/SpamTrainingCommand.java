package dev.staffetta.inbound.spamtraining;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.google.common.primitives.ImmutableIntArray;
import dev.staffetta.inbound.spamtraining.SpamTrainingChange.Cleared;
import dev.staffetta.inbound.spamtraining.SpamTrainingChange.Trained;
import dev.staffetta.inbound.spamtraining.SpamTrainingChange.TrainingQueued;
import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.CommandDecision;
import dev.staffetta.sharding.EntityCommand;
import dev.staffetta.sharding.EntityMessage;
import dev.staffetta.sharding.EntityReply;
import dev.staffetta.sharding.EntityRequest;
import dev.staffetta.sharding.StoredEntity;
import dev.staffetta.spam.SpamFeatureSet;
import dev.staffetta.spam.SpamModel;
import dev.staffetta.spam.TrainingSample;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;

/** A command or query for a spam training entity. */
@JsonTypeName("ReaderMemoryCommand")
sealed interface SpamTrainingCommand extends EntityMessage {
  /** A command that may change it. */
  sealed interface Change
      extends SpamTrainingCommand,
          EntityCommand<SpamTrainingState, SpamTrainingChange, Done, Done> {}

  /**
   * The reader judged messages: this is known once it is answered, whatever becomes of the node.
   * What they are like is read afterwards.
   */
  @JsonTypeName("ReaderMemoryCommand.Judge")
  record LabelMessages(
      List<ContentId> contents, boolean isJunk, LocalDate day, ActorRef<EntityReply<Done>> replyTo)
      implements Change {
    public LabelMessages {
      contents = List.copyOf(contents);
    }

    @Override
    public CommandDecision<SpamTrainingChange, Done> decide(
        SpamTrainingState lessons, Done nothingElse) {
      List<SpamTrainingChange> changes = new ArrayList<>();
      for (ContentId content : contents) {
        Optional<Boolean> before = lessons.judged(content);
        if (!before.equals(Optional.of(isJunk))) {
          Optional<TrainingQueued> unread = Optional.ofNullable(lessons.unread().get(content));
          if (unread.isPresent()) {
            changes.add(new Trained(content, unread(before.orElseThrow(), day).reverted()));
          }
          changes.add(
              new Trained(
                  content,
                  unread(isJunk, day),
                  Optional.of(
                      new TrainingQueued(
                          unread.map(TrainingQueued::learntAsJunk).orElse(before)))));
        }
      }
      return CommandDecision.answer(Done.getInstance(), changes);
    }

    @Override
    public int weightInBytes() {
      return 200 + 100 * contents.size();
    }
  }

  /** By a message of which only is known that it was judged. */
  private static TrainingSample unread(boolean isJunk, LocalDate day) {
    return new TrainingSample(ImmutableIntArray.of(), isJunk, false, day);
  }

  /**
   * What a judged message is like. What the reader said of it before is taken back; the same again
   * teaches nothing.
   *
   * @param isUnasked whether he said nothing of it: what he said counts first, however late this
   *     comes
   */
  @JsonTypeName("ReaderMemoryCommand.Teach")
  record Train(
      ContentId content,
      TrainingSample lesson,
      boolean isUnasked,
      ActorRef<EntityReply<Done>> replyTo)
      implements Change {
    Train(ContentId content, TrainingSample lesson, ActorRef<EntityReply<Done>> replyTo) {
      this(content, lesson, false, replyTo);
    }

    @Override
    public CommandDecision<SpamTrainingChange, Done> decide(
        SpamTrainingState lessons, Done nothingElse) {
      Optional<Boolean> before = lessons.judged(content);
      if (isUnasked && (before.isPresent() || !lessons.unread().isEmpty())) {
        return CommandDecision.answer(Done.getInstance());
      }
      Optional<TrainingQueued> unread = Optional.ofNullable(lessons.unread().get(content));
      if (unread.isEmpty() && before.equals(Optional.of(lesson.isJunk()))) {
        return CommandDecision.answer(Done.getInstance());
      }
      List<SpamTrainingChange> changes = new ArrayList<>();
      if (unread.isPresent()) {
        changes.add(new Trained(content, unread(before.orElseThrow(), lesson.day()).reverted()));
      }
      unread
          .map(TrainingQueued::learntAsJunk)
          .orElse(before)
          .ifPresent(
              isJunk ->
                  changes.add(
                      new Trained(
                          content,
                          new TrainingSample(lesson.features(), isJunk, false, lesson.day())
                              .reverted())));
      changes.add(new Trained(content, lesson));
      return CommandDecision.answer(Done.getInstance(), changes);
    }
  }

  /** A message that was judged is gone, or cannot be read: nothing is learnt from it. */
  record SkipMessage(ContentId content, ActorRef<EntityReply<Done>> replyTo)
      implements Change, LocalOnly {
    @Override
    public CommandDecision<SpamTrainingChange, Done> decide(
        SpamTrainingState lessons, Done nothingElse) {
      return CommandDecision.answer(
          Done.getInstance(),
          lessons.unread().containsKey(content)
              ? List.of(
                  new Trained(
                      content,
                      unread(lessons.judged(content).orElseThrow(), LocalDate.EPOCH).reverted()))
              : List.of());
    }
  }

  /** The account is another's from now on. */
  record Forget(ActorRef<EntityReply<Done>> replyTo) implements Change {
    @Override
    public CommandDecision<SpamTrainingChange, Done> decide(
        SpamTrainingState lessons, Done nothingElse) {
      return lessons.isEmpty()
          ? CommandDecision.answer(Done.getInstance())
          : CommandDecision.answer(Done.getInstance(), List.of(new Cleared()));
    }
  }

  /**
   * What is known of a message's features. Nobody is asked whether that is the newest: a lesson
   * more or less decides little, and the question would cost more than the mail's delivery.
   */
  @JsonTypeName("ReaderMemoryCommand.Recall")
  record LookUpFeatures(ImmutableIntArray features, ActorRef<EntityReply<SpamModel>> replyTo)
      implements SpamTrainingCommand, EntityRequest<SpamModel> {}

  /**
   * What a judged message is like.
   *
   * @param features empty: it is gone
   * @param isRead otherwise nobody could say now
   */
  record FeaturesLoaded(ContentId content, Optional<SpamFeatureSet> features, boolean isRead)
      implements SpamTrainingCommand, LocalOnly {}

  /** What the store has of it. */
  record StoreChecked(OptionalLong sequenceNumber)
      implements SpamTrainingCommand, StoredEntity.StoreCheckResult {}

  /** To itself. */
  enum Signal implements SpamTrainingCommand, LocalOnly {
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
