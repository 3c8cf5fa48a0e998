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
  /** A command that may change the training state. */
  sealed interface Change
      extends SpamTrainingCommand,
          EntityCommand<SpamTrainingState, SpamTrainingChange, Done, Done> {}

  /**
   * The user labelled messages. The labels are persisted before the reply; the features are loaded
   * afterwards.
   */
  @JsonTypeName("ReaderMemoryCommand.Judge")
  record LabelMessages(
      List<ContentId> contents, boolean isJunk, LocalDate day, ActorRef<EntityReply<Done>> replyTo)
      implements Change {
    public LabelMessages {
      contents = List.copyOf(contents);
    }

    @Override
    public CommandDecision<SpamTrainingChange, Done> decide(SpamTrainingState state, Done unused) {
      List<SpamTrainingChange> changes = new ArrayList<>();
      for (ContentId content : contents) {
        Optional<Boolean> before = state.judged(content);
        if (!before.equals(Optional.of(isJunk))) {
          Optional<TrainingQueued> unread = Optional.ofNullable(state.unread().get(content));
          if (unread.isPresent()) {
            changes.add(
                new Trained(content, placeholderSample(before.orElseThrow(), day).reverted()));
          }
          changes.add(
              new Trained(
                  content,
                  placeholderSample(isJunk, day),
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

  /** A placeholder sample, without features, for a message that is labelled but not loaded yet. */
  private static TrainingSample placeholderSample(boolean isJunk, LocalDate day) {
    return new TrainingSample(ImmutableIntArray.of(), isJunk, false, day);
  }

  /**
   * Trains on a message's features. An earlier, different label is reverted; the same label again
   * changes nothing.
   *
   * @param isUnasked whether this is automatic training; the user's own label takes precedence,
   *     however late this arrives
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
    public CommandDecision<SpamTrainingChange, Done> decide(SpamTrainingState state, Done unused) {
      Optional<Boolean> before = state.judged(content);
      if (isUnasked && (before.isPresent() || !state.unread().isEmpty())) {
        return CommandDecision.answer(Done.getInstance());
      }
      Optional<TrainingQueued> unread = Optional.ofNullable(state.unread().get(content));
      if (unread.isEmpty() && before.equals(Optional.of(lesson.isJunk()))) {
        return CommandDecision.answer(Done.getInstance());
      }
      List<SpamTrainingChange> changes = new ArrayList<>();
      if (unread.isPresent()) {
        changes.add(
            new Trained(content, placeholderSample(before.orElseThrow(), lesson.day()).reverted()));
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

  /** A labelled message is gone or cannot be read, so it is not used for training. */
  record SkipMessage(ContentId content, ActorRef<EntityReply<Done>> replyTo)
      implements Change, LocalOnly {
    @Override
    public CommandDecision<SpamTrainingChange, Done> decide(SpamTrainingState state, Done unused) {
      return CommandDecision.answer(
          Done.getInstance(),
          state.unread().containsKey(content)
              ? List.of(
                  new Trained(
                      content,
                      placeholderSample(state.judged(content).orElseThrow(), LocalDate.EPOCH)
                          .reverted()))
              : List.of());
    }
  }

  /** Deletes all training, so that the address's next owner starts afresh. */
  record Forget(ActorRef<EntityReply<Done>> replyTo) implements Change {
    @Override
    public CommandDecision<SpamTrainingChange, Done> decide(SpamTrainingState state, Done unused) {
      return state.isEmpty()
          ? CommandDecision.answer(Done.getInstance())
          : CommandDecision.answer(Done.getInstance(), List.of(new Cleared()));
    }
  }

  /**
   * Looks up the model's counts for a message's features. The entity does not confirm that its
   * state is current: one sample more or less matters little, and the check would cost more than
   * the delivery.
   */
  @JsonTypeName("ReaderMemoryCommand.Recall")
  record LookUpFeatures(ImmutableIntArray features, ActorRef<EntityReply<SpamModel>> replyTo)
      implements SpamTrainingCommand, EntityRequest<SpamModel> {}

  /**
   * The result of loading a labelled message's features.
   *
   * @param features empty if the message is gone
   * @param isRead false if loading failed
   */
  record FeaturesLoaded(ContentId content, Optional<SpamFeatureSet> features, boolean isRead)
      implements SpamTrainingCommand, LocalOnly {}

  /** The result of checking the entity's sequence number in the store. */
  record StoreChecked(OptionalLong sequenceNumber)
      implements SpamTrainingCommand, StoredEntity.StoreCheckResult {}

  /** Messages that the entity sends to itself. */
  enum Signal implements SpamTrainingCommand, LocalOnly {
    /** Write the batched changes. */
    FLUSH,
    /** No request has arrived for a while. */
    IDLE,
    /** Load the features of the next labelled message. */
    READ,
    /** Stop the entity. */
    STOP
  }
}
