package dev.staffetta.spam;

import dev.staffetta.model.SpamSignal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A model's classification of a message.
 *
 * @param evidence positive for spam, negative for ham: the difference between their significances,
 *     in powers of ten
 * @param support the number of samples of the rarer class
 * @param reasons the features that indicate spam or ham, strongest first
 */
public record SpamVerdict(double evidence, int support, List<Reason> reasons) {
  /** The verdict of a model with too little training. */
  public static final SpamVerdict UNKNOWN = new SpamVerdict(0, 0, List.of());

  /** The evidence that is enough for Junk, however many samples there are. */
  private static final double JUNK_EVIDENCE = 1;

  /** A few samples overstate the evidence, so this is added, divided by their number. */
  private static final double CAUTION = 100;

  private static final int MAX_REASONS = 5;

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

  /** What the verdict adds to a score: enough for Junk if it is certain, and nothing otherwise. */
  public Optional<SpamSignal> signal() {
    if (!isJunk() || evidence < JUNK_EVIDENCE + CAUTION / support) {
      return Optional.empty();
    }
    String features =
        reasons.stream()
            .filter(Reason::indicatesSpam)
            .limit(MAX_REASONS)
            .map(reason -> reason.feature().describe())
            .collect(Collectors.joining(", "));
    return Optional.of(
        new SpamSignal(
            "EARLIER_TRAINING",
            SpamSignal.DEFAULT_THRESHOLD,
            "resembles spam that you reported: " + features));
  }
}
