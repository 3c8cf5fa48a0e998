package dev.staffetta.spam;

import java.util.List;
import java.util.Optional;

/**
 * A model's classification of a message.
 *
 * @param evidence positive for spam, negative for ham: the difference between their significances,
 *     in powers of ten
 * @param reasons the features that indicate spam or ham, strongest first
 */
public record SpamVerdict(double evidence, List<Reason> reasons) {
  /** The verdict of a model with too little training. */
  public static final SpamVerdict UNKNOWN = new SpamVerdict(0, List.of());

  /** The evidence at which a message is certain enough to be auto-trained as spam. */
  private static final double CONFIDENT_SPAM = 3;

  private static final double CONFIDENT_HAM = -5;

  /**
   * Messages with this much evidence or more are not auto-trained, since they would add nothing
   * new.
   */
  private static final double MAX_TRAINING_EVIDENCE = 12;

  /**
   * A feature that contributed to the verdict.
   *
   * @param probability the probability that a message with this feature is spam
   * @param junkMails the number of spam messages that had it
   * @param goodMails the number of ham messages that had it
   */
  public record Reason(SpamFeature feature, double probability, int junkMails, int goodMails) {
    public boolean indicatesSpam() {
      return probability > 0.5;
    }

    /** Contains untrusted text: any characters but controls. */
    @Override
    public String toString() {
      return feature.describe() + " (in " + junkMails + " junk and " + goodMails + " good mails)";
    }
  }

  public SpamVerdict {
    reasons = List.copyOf(reasons);
  }

  public boolean isJunk() {
    return evidence > 0;
  }

  /**
   * The label for automatic training, true for spam; empty if the verdict is too uncertain, or so
   * certain that it adds nothing.
   */
  Optional<Boolean> trainingLabel() {
    boolean isConfident = evidence >= CONFIDENT_SPAM || evidence <= CONFIDENT_HAM;
    return isConfident && Math.abs(evidence) < MAX_TRAINING_EVIDENCE
        ? Optional.of(evidence > 0)
        : Optional.empty();
  }
}
