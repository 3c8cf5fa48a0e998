package dev.staffetta.inbound.spamtraining;

import dev.staffetta.spam.SpamFeatureSet;
import dev.staffetta.spam.SpamModel;
import dev.staffetta.spam.SpamVerdict;
import java.util.Optional;

/**
 * The verdict of a user's spam model on a message, and the automatic training that follows from it.
 * That is needed because most users only ever mark spam.
 *
 * @param trainAsSpam whether to train the user's model on it as spam or as ham; empty for no
 *     training
 * @param isExample whether to train the domain's model on it as ham
 */
public record SpamClassification(
    SpamVerdict verdict, Optional<Boolean> trainAsSpam, boolean isExample) {
  /** The result when the models have too little training. */
  static final SpamClassification UNKNOWN =
      new SpamClassification(SpamVerdict.UNKNOWN, Optional.empty(), false);

  /**
   * Classifies a message.
   *
   * @param userModel the user's model
   * @param domainModel the model shared by the user's domain
   */
  static SpamClassification of(
      SpamFeatureSet features, SpamModel userModel, SpamModel domainModel) {
    SpamVerdict verdict = userModel.classify(features, domainModel);
    return new SpamClassification(
        verdict,
        userModel.autoTrainingLabel(features, verdict),
        !verdict.isJunk() && domainModel.needsMoreHam());
  }
}
