package dev.staffetta.inbound.spamtraining;

import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.StateChange;
import dev.staffetta.spam.TrainingSample;
import java.util.Optional;

/** A persisted event of a user's spam training. */
sealed interface SpamTrainingChange extends StateChange<SpamTrainingState> {
  /**
   * A message was judged, or a judgement taken back.
   *
   * @param unread set where the message is still to be read: the lesson has no features yet
   */
  record Trained(ContentId content, TrainingSample lesson, Optional<TrainingQueued> unread)
      implements SpamTrainingChange {
    /** By a message that was read. */
    Trained(ContentId content, TrainingSample lesson) {
      this(content, lesson, Optional.empty());
    }

    @Override
    public SpamTrainingState applyTo(SpamTrainingState lessons) {
      return lessons.after(content, lesson, unread);
    }
  }

  /**
   * A message that was judged and is still to be read.
   *
   * @param learntAsJunk as what the model has it meanwhile; empty: it has it not
   */
  record TrainingQueued(Optional<Boolean> learntAsJunk) {}

  /** All of it is forgotten. */
  record Cleared() implements SpamTrainingChange {
    @Override
    public SpamTrainingState applyTo(SpamTrainingState lessons) {
      return SpamTrainingState.NONE;
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }
}
