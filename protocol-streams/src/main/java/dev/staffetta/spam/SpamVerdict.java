package dev.staffetta.spam;

import java.util.List;
import java.util.Optional;

/**
 * A model's classification of a message.
 *
 * @param evidence above 0 for junk, below for good: by how many powers of ten chance explains one
 *     worse than the other
 * @param reasons for junk and for good, the strongest first
 */
public record SpamVerdict(double evidence, List<Reason> reasons) {
  /** Too little was taught. */
  public static final SpamVerdict UNKNOWN = new SpamVerdict(0, List.of());

  /** What is as sure as this teaches something, be it ever so little. */
  private static final double CONFIDENT_SPAM = 3;

  private static final double CONFIDENT_HAM = -5;

  /** What is surer would teach nothing new. */
  private static final double BEYOND_DOUBT = 12;

  /**
   * A feature that a model knows something of.
   *
   * @param probability that a mail with it is junk
   * @param junkMails that had it
   * @param goodMails likewise
   */
  public record Reason(SpamFeature feature, double probability, int junkMails, int goodMails) {
    /** Whether it speaks for junk. */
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

  /** Whether the message is sure to be junk, or good, and yet not so sure that it tells nothing. */
  Optional<Boolean> trainingLabel() {
    boolean isSure = evidence >= CONFIDENT_SPAM || evidence <= CONFIDENT_HAM;
    return isSure && Math.abs(evidence) < BEYOND_DOUBT
        ? Optional.of(evidence > 0)
        : Optional.empty();
  }
}
