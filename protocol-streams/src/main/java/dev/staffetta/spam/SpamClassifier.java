package dev.staffetta.spam;

import dev.staffetta.spam.SpamVerdict.Reason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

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
  /** Fewer mails of a kind tell nothing of others. */
  private static final int MIN_MESSAGES = 5;

  /** As how many mails it weighs that a feature may be anything. */
  private static final double PRIOR_WEIGHT = 0.07;

  /**
   * As in how many mails of a kind what was in none of them counts; the more there are, the less.
   */
  private static final double MAX_UNSEEN = 0.02;

  private static final double UNSEEN = 6;

  /** What is nearer to a half tells nothing. */
  private static final double MIN_DIFFERENCE = 0.4;

  private static final int MAX_REASONS = 25;

  /** So many mails tell whether two features come together; among fewer it may be chance. */
  private static final int ENOUGH_TO_COMPARE = 20;

  /** By this share of its mails the numbers of two that come together may differ. */
  private static final double CORRELATION_TOLERANCE = 0.1;

  private final SpamModel own;
  private final SpamModel others;

  private final int junkMails;
  private final int goodMails;

  /**
   * What is known of one of a message's features.
   *
   * @param at its place among them
   */
  private record FeatureEvidence(int at, double probability, int junk, int good)
      implements Comparable<FeatureEvidence> {
    double strength() {
      return Math.abs(probability - 0.5);
    }

    /** The strongest first. */
    @Override
    public int compareTo(FeatureEvidence other) {
      int byStrength = Double.compare(other.strength(), strength());
      return byStrength != 0 ? byStrength : Integer.compare(at, other.at);
    }
  }

  SpamClassifier(SpamModel own, SpamModel others) {
    this.own = own;
    this.others = others;

    this.junkMails = own.spamCount() + others.spamCount();
    this.goodMails = own.hamCount() + others.hamCount();
  }

  SpamVerdict classify(SpamFeatureSet features) {
    if (junkMails < MIN_MESSAGES || goodMails < MIN_MESSAGES) {
      return SpamVerdict.UNKNOWN;
    }
    // Few of them are needed, so they are not sorted.
    Queue<FeatureEvidence> signs = new PriorityQueue<>(signs(features.keys()));
    List<Reason> reasons = new ArrayList<>();
    double junk = 0;
    double good = 0;
    for (FeatureEvidence sign : independent(signs, features)) {
      reasons.add(new Reason(features.get(sign.at), sign.probability, sign.junk, sign.good));
      junk -= Math.log(1 - sign.probability);
      good -= Math.log(sign.probability);
    }
    double evidence =
        FisherCombiner.significance(junk, reasons.size())
            - FisherCombiner.significance(good, reasons.size());
    return new SpamVerdict(evidence, reasons);
  }

  /** Those of a message's features that tell anything. */
  private List<FeatureEvidence> signs(int[] keys) {
    int[] junk = new int[keys.length];
    int[] good = new int[keys.length];
    own.count(keys, junk, good);
    others.count(keys, junk, good);
    List<FeatureEvidence> signs = new ArrayList<>(keys.length);
    for (int at = 0; at < keys.length; at++) {
      double probability = junk[at] + good[at] == 0 ? 0.5 : probability(junk[at], good[at]);
      if (Math.abs(probability - 0.5) > MIN_DIFFERENCE) {
        signs.add(new FeatureEvidence(at, probability, junk[at], good[at]));
      }
    }
    return signs;
  }

  private double probability(int junk, int good) {
    double inJunk = share(junk, junkMails);
    double inGood = share(good, goodMails);
    int mails = junk + good;
    return (PRIOR_WEIGHT / 2 + mails * inJunk / (inJunk + inGood)) / (PRIOR_WEIGHT + mails);
  }

  /** Of mails of a kind that have a feature; one that was in none of few may be in the next. */
  private static double share(int having, int mails) {
    return (having + Math.min(MAX_UNSEEN, UNSEEN / mails)) / mails;
  }

  /**
   * The strongest, of which no two are of the same word of the text. What only comes together with
   * a stronger one says little new, as all that a mailing list adds to each of its mails: it is
   * taken where room is left.
   */
  private static List<FeatureEvidence> independent(
      Queue<FeatureEvidence> signs, SpamFeatureSet features) {
    List<FeatureEvidence> chosen = new ArrayList<>();
    List<FeatureEvidence> companions = new ArrayList<>();
    Set<Integer> words = new HashSet<>(8 * MAX_REASONS);
    while (chosen.size() < MAX_REASONS && !signs.isEmpty()) {
      FeatureEvidence sign = signs.remove();
      if (comesWithOneOf(sign, chosen)) {
        companions.add(sign);
      } else if (hasNewWords(features.words(sign.at), words)) {
        chosen.add(sign);
      }
    }
    for (FeatureEvidence companion : companions) {
      if (chosen.size() < MAX_REASONS && hasNewWords(features.words(companion.at), words)) {
        chosen.add(companion);
      }
    }
    Collections.sort(chosen);
    return chosen;
  }

  /** Whether a feature was in as many junk and good mails as a stronger one, or nearly. */
  private static boolean comesWithOneOf(FeatureEvidence one, List<FeatureEvidence> stronger) {
    int mails = one.junk + one.good;
    if (mails < ENOUGH_TO_COMPARE) {
      return false;
    }
    double apart = CORRELATION_TOLERANCE * mails;
    for (FeatureEvidence other : stronger) {
      if (Math.abs(one.junk - other.junk) <= apart && Math.abs(one.good - other.good) <= apart) {
        return true;
      }
    }
    return false;
  }

  /** Whether a feature has none of these words; its own are among them from then on. */
  private static boolean hasNewWords(int[] itsWords, Set<Integer> words) {
    for (int word : itsWords) {
      if (words.contains(word)) {
        return false;
      }
    }
    for (int word : itsWords) {
      words.add(word);
    }
    return true;
  }
}
