package dev.staffetta.inbound.spamtraining;

import dev.staffetta.model.ContentId;
import dev.staffetta.sharding.StateChange;
import dev.staffetta.spam.TrainingSample;
import java.util.Optional;

/** A persisted event of a user's spam training. */
sealed interface SpamTrainingChange extends StateChange<SpamTrainingState> {
  /**
   * A message was labelled, or its label was reverted.
   *
   * @param unread present if the message's features are not loaded yet, so that the sample has none
   */
  record Trained(ContentId content, TrainingSample sample, Optional<TrainingQueued> unread)
      implements SpamTrainingChange {
    /** Training on a message whose features are loaded. */
    Trained(ContentId content, TrainingSample sample) {
      this(content, sample, Optional.empty());
    }

    @Override
    public SpamTrainingState applyTo(SpamTrainingState state) {
      return state.after(content, sample, unread);
    }
  }

  /**
   * Marks a labelled message whose features are not loaded yet.
   *
   * @param learntAsJunk the label that the model holds for it meanwhile; empty if it holds none
   */
  record TrainingQueued(Optional<Boolean> learntAsJunk) {}

  /** All training was deleted. */
  record Cleared() implements SpamTrainingChange {
    @Override
    public SpamTrainingState applyTo(SpamTrainingState state) {
      return SpamTrainingState.NONE;
    }

    @Override
    public boolean freesSpace() {
      return true;
    }
  }
}
