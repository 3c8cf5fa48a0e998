package dev.staffetta.spam;

import dev.staffetta.spam.SpamVerdict.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Classifies a message by what a model knows of its features.
 *
 * <p>A feature's probability is the share of spam among the messages that have it, assuming equal
 * amounts of spam and ham; it is pulled towards 0.5 while the feature has rarely been seen. The
 * most significant features are combined by Fisher's method, once as evidence for spam and once for
 * ham (Gary Robinson's approach, adopted by bogofilter and SpamBayes). Combining all of them would
 * be wrong: they are correlated, and a mailing list's footer would outweigh any text.
 */
final class SpamClassifier {
  /** The minimum number of both spam and ham messages needed to classify. */
  private static final int MIN_MESSAGES = 5;

  /** The weight, in messages, of the prior probability of 0.5. */
  private static final double PRIOR_WEIGHT = 0.07;

  /**
   * The maximum pseudocount added to a feature's count in spam or ham; the pseudocount shrinks as
   * the number of messages grows.
   */
  private static final double MAX_PSEUDOCOUNT = 0.02;

  private static final double PSEUDOCOUNT_SCALE = 6;

  /** Features whose probability is within this distance of 0.5 are ignored. */
  private static final double MIN_DEVIATION = 0.4;

  private static final int MAX_REASONS = 25;

  /**
   * The minimum number of messages needed to treat two features as correlated; with fewer it may be
   * chance.
   */
  private static final int MIN_MESSAGES_FOR_CORRELATION = 20;

  /** The fraction by which the counts of two correlated features may differ. */
  private static final double CORRELATION_TOLERANCE = 0.1;

  private final SpamModel model;

  private final int spamCount;
  private final int hamCount;

  /**
   * The model's evidence for one feature of a message.
   *
   * @param index the feature's index in the message's feature set
   */
  private record FeatureEvidence(int index, double probability, int spam, int ham)
      implements Comparable<FeatureEvidence> {
    double strength() {
      return Math.abs(probability - 0.5);
    }

    /** Orders the strongest evidence first. */
    @Override
    public int compareTo(FeatureEvidence other) {
      int byStrength = Double.compare(other.strength(), strength());
      return byStrength != 0 ? byStrength : Integer.compare(index, other.index);
    }
  }

  SpamClassifier(SpamModel model) {
    this.model = model;

    this.spamCount = model.spamCount();
    this.hamCount = model.hamCount();
  }

  SpamVerdict classify(SpamFeatureSet features) {
    if (spamCount < MIN_MESSAGES || hamCount < MIN_MESSAGES) {
      return SpamVerdict.UNKNOWN;
    }
    // Only the strongest few are needed, so a heap is used instead of sorting.
    Queue<FeatureEvidence> candidates = new PriorityQueue<>(significantEvidence(features.keys()));
    List<Reason> reasons = new ArrayList<>();
    double spam = 0;
    double ham = 0;
    for (FeatureEvidence candidate : selectIndependent(candidates)) {
      reasons.add(
          new Reason(
              features.get(candidate.index), candidate.probability, candidate.spam, candidate.ham));
      spam -= Math.log(1 - candidate.probability);
      ham -= Math.log(candidate.probability);
    }
    double evidence =
        FisherCombiner.significance(spam, reasons.size())
            - FisherCombiner.significance(ham, reasons.size());
    return new SpamVerdict(evidence, Math.min(spamCount, hamCount), reasons);
  }

  /** The evidence for those features of a message that are significant. */
  private List<FeatureEvidence> significantEvidence(int[] keys) {
    int[] spam = new int[keys.length];
    int[] ham = new int[keys.length];
    model.count(keys, spam, ham);
    List<FeatureEvidence> candidates = new ArrayList<>(keys.length);
    for (int index = 0; index < keys.length; index++) {
      double probability =
          spam[index] + ham[index] == 0 ? 0.5 : probability(spam[index], ham[index]);
      if (Math.abs(probability - 0.5) > MIN_DEVIATION) {
        candidates.add(new FeatureEvidence(index, probability, spam[index], ham[index]));
      }
    }
    return candidates;
  }

  private double probability(int spam, int ham) {
    double spamFraction = smoothedFraction(spam, spamCount);
    double hamFraction = smoothedFraction(ham, hamCount);
    int messageCount = spam + ham;
    return (PRIOR_WEIGHT / 2 + messageCount * spamFraction / (spamFraction + hamFraction))
        / (PRIOR_WEIGHT + messageCount);
  }

  /**
   * The smoothed fraction of spam or ham messages that have a feature; never 0, since a feature
   * missing from a small sample may still occur.
   */
  private static double smoothedFraction(int withFeature, int messageCount) {
    return (withFeature + Math.min(MAX_PSEUDOCOUNT, PSEUDOCOUNT_SCALE / messageCount))
        / messageCount;
  }

  /**
   * Selects the strongest features. One that is correlated with a stronger one, such as part of a
   * mailing list's footer, adds little and is used only if room is left.
   */
  private static List<FeatureEvidence> selectIndependent(Queue<FeatureEvidence> candidates) {
    List<FeatureEvidence> chosen = new ArrayList<>();
    List<FeatureEvidence> correlated = new ArrayList<>();
    while (chosen.size() < MAX_REASONS && !candidates.isEmpty()) {
      FeatureEvidence candidate = candidates.remove();
      (isCorrelatedWithAny(candidate, chosen) ? correlated : chosen).add(candidate);
    }
    chosen.addAll(correlated.subList(0, Math.min(correlated.size(), MAX_REASONS - chosen.size())));
    Collections.sort(chosen);
    return chosen;
  }

  /** Whether a feature has nearly the same spam and ham counts as a stronger one. */
  private static boolean isCorrelatedWithAny(
      FeatureEvidence feature, List<FeatureEvidence> stronger) {
    int messageCount = feature.spam + feature.ham;
    if (messageCount < MIN_MESSAGES_FOR_CORRELATION) {
      return false;
    }
    double tolerance = CORRELATION_TOLERANCE * messageCount;
    for (FeatureEvidence other : stronger) {
      if (Math.abs(feature.spam - other.spam) <= tolerance
          && Math.abs(feature.ham - other.ham) <= tolerance) {
        return true;
      }
    }
    return false;
  }
}
