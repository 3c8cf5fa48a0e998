package dev.staffetta.inbound.spamtraining;

import dev.staffetta.spam.SpamFeatureSet;
import dev.staffetta.spam.SpamModel;
import dev.staffetta.spam.SpamVerdict;
import java.util.Optional;

/**
 * The verdict of a user's spam model on a message, and the automatic training that follows from it.
 * That is needed because most users only ever mark spam.
 *
 * @param lesson to the reader: whether it is junk; empty: nothing
 * @param isExample whether it shows the others of his domain what good mail is like
 */
public record SpamClassification(SpamVerdict verdict, Optional<Boolean> lesson, boolean isExample) {
  /** Too little was taught. */
  static final SpamClassification UNKNOWN =
      new SpamClassification(SpamVerdict.UNKNOWN, Optional.empty(), false);

  /**
   * @param own what the reader taught
   * @param others likewise
   */
  static SpamClassification of(SpamFeatureSet features, SpamModel own, SpamModel others) {
    SpamVerdict verdict = own.classify(features, others);
    return new SpamClassification(
        verdict,
        own.autoTrainingLabel(features, verdict),
        !verdict.isJunk() && others.needsMoreHam());
  }
}
