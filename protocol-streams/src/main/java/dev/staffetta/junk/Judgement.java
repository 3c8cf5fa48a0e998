package dev.staffetta.junk;

import dev.staffetta.junk.JunkVerdict.Reason;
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
final class Judgement {
  /** Fewer mails of a kind tell nothing of others. */
  private static final int FEWEST_MAILS = 5;

  /** As how many mails it weighs that a feature may be anything. */
  private static final double DOUBT = 0.07;

  /**
   * As in how many mails of a kind what was in none of them counts; the more there are, the less.
   */
  private static final double MOST_UNSEEN = 0.02;

  private static final double UNSEEN = 6;

  /** What is nearer to a half tells nothing. */
  private static final double LEAST_DIFFERENCE = 0.4;

  private static final int MOST_REASONS = 25;

  /** So many mails tell whether two features come together; among fewer it may be chance. */
  private static final int ENOUGH_TO_COMPARE = 20;

  /** By this share of its mails the numbers of two that come together may differ. */
  private static final double APART = 0.1;

  private final JunkModel own;
  private final JunkModel others;

  private final int junkMails;
  private final int goodMails;

  /**
   * What is known of one of a message's features.
   *
   * @param at its place among them
   */
  private record Sign(int at, double probability, int junk, int good) implements Comparable<Sign> {
    double strength() {
      return Math.abs(probability - 0.5);
    }

    /** The strongest first. */
    @Override
    public int compareTo(Sign other) {
      int byStrength = Double.compare(other.strength(), strength());
      return byStrength != 0 ? byStrength : Integer.compare(at, other.at);
    }
  }

  Judgement(JunkModel own, JunkModel others) {
    this.own = own;
    this.others = others;

    this.junkMails = own.junkMails() + others.junkMails();
    this.goodMails = own.goodMails() + others.goodMails();
  }

  JunkVerdict of(Features features) {
    if (junkMails < FEWEST_MAILS || goodMails < FEWEST_MAILS) {
      return JunkVerdict.UNKNOWN;
    }
    // Few of them are needed, so they are not sorted.
    Queue<Sign> signs = new PriorityQueue<>(signs(features.keys()));
    List<Reason> reasons = new ArrayList<>();
    double junk = 0;
    double good = 0;
    for (Sign sign : independent(signs, features)) {
      reasons.add(new Reason(features.get(sign.at), sign.probability, sign.junk, sign.good));
      junk -= Math.log(1 - sign.probability);
      good -= Math.log(sign.probability);
    }
    double evidence = Fisher.surprise(junk, reasons.size()) - Fisher.surprise(good, reasons.size());
    return new JunkVerdict(evidence, reasons);
  }

  /** Those of a message's features that tell anything. */
  private List<Sign> signs(int[] keys) {
    int[] junk = new int[keys.length];
    int[] good = new int[keys.length];
    own.count(keys, junk, good);
    others.count(keys, junk, good);
    List<Sign> signs = new ArrayList<>(keys.length);
    for (int at = 0; at < keys.length; at++) {
      double probability = junk[at] + good[at] == 0 ? 0.5 : probability(junk[at], good[at]);
      if (Math.abs(probability - 0.5) > LEAST_DIFFERENCE) {
        signs.add(new Sign(at, probability, junk[at], good[at]));
      }
    }
    return signs;
  }

  private double probability(int junk, int good) {
    double inJunk = share(junk, junkMails);
    double inGood = share(good, goodMails);
    int mails = junk + good;
    return (DOUBT / 2 + mails * inJunk / (inJunk + inGood)) / (DOUBT + mails);
  }

  /** Of mails of a kind that have a feature; one that was in none of few may be in the next. */
  private static double share(int having, int mails) {
    return (having + Math.min(MOST_UNSEEN, UNSEEN / mails)) / mails;
  }

  /**
   * The strongest, of which no two are of the same word of the text. What only comes together with
   * a stronger one says little new, as all that a mailing list adds to each of its mails: it is
   * taken where room is left.
   */
  private static List<Sign> independent(Queue<Sign> signs, Features features) {
    List<Sign> chosen = new ArrayList<>();
    List<Sign> companions = new ArrayList<>();
    Set<Integer> words = new HashSet<>(8 * MOST_REASONS);
    while (chosen.size() < MOST_REASONS && !signs.isEmpty()) {
      Sign sign = signs.remove();
      if (comesWithOneOf(sign, chosen)) {
        companions.add(sign);
      } else if (hasNewWords(features.words(sign.at), words)) {
        chosen.add(sign);
      }
    }
    for (Sign companion : companions) {
      if (chosen.size() < MOST_REASONS && hasNewWords(features.words(companion.at), words)) {
        chosen.add(companion);
      }
    }
    Collections.sort(chosen);
    return chosen;
  }

  /** Whether a feature was in as many junk and good mails as a stronger one, or nearly. */
  private static boolean comesWithOneOf(Sign one, List<Sign> stronger) {
    int mails = one.junk + one.good;
    if (mails < ENOUGH_TO_COMPARE) {
      return false;
    }
    double apart = APART * mails;
    for (Sign other : stronger) {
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
