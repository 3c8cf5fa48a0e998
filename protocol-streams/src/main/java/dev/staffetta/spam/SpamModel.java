package dev.staffetta.spam;

import com.google.common.primitives.ImmutableIntArray;
import java.util.Optional;

/**
 * A spam filter model, trained on spam and ham. Immutable: training with a sample returns a new
 * model.
 */
public final class SpamModel {
  /** Nothing was taught. */
  public static final SpamModel EMPTY = new SpamModel(0, 0, FeatureCounts.NONE);

  /** More of a kind count as less each, so that no number grows for ever. */
  private static final int MAX_MESSAGES = 50_000;

  /** Of others' mails as many count as a reader has judged after some days. */
  private static final int MAX_SHARED_MESSAGES = 200;

  /** So many good mails are learnt for the junk that was named, and more for more of it. */
  private static final int SUFFICIENT_HAM = 50;

  private static final int MAX_AUTO_TRAINED_HAM = 500;

  /** With more junk than this for each good mail, new mail is hardly likely to be good. */
  private static final int MAX_SPAM_PER_HAM = 20;

  /** Features of some twenty lessons; no more than an eighth of the others are kept apart. */
  private static final int MAX_RECENT_FEATURES = 4096;

  private final int junkMails;
  private final int goodMails;
  private final FeatureCounts counts;

  /** To be added to those: a lesson would else copy all that was ever taught. */
  private final FeatureCounts recent;

  /** Made by whoever needs it first; two threads at once make the same. */
  private volatile Optional<SpamModel> forOthers = Optional.empty();

  SpamModel(int junkMails, int goodMails, FeatureCounts counts) {
    this(junkMails, goodMails, counts, FeatureCounts.NONE);
  }

  private SpamModel(int junkMails, int goodMails, FeatureCounts counts, FeatureCounts recent) {
    this.recent = recent;
    this.junkMails = junkMails;
    this.goodMails = goodMails;
    this.counts = counts;
  }

  public int spamCount() {
    return junkMails;
  }

  public int hamCount() {
    return goodMails;
  }

  /** Whether nothing was taught. */
  public boolean isEmpty() {
    return junkMails + goodMails == 0;
  }

  /** All in one, which may have to be made. */
  FeatureCounts counts() {
    return recent.size() == 0 ? counts : counts.plus(recent);
  }

  /** Adds in how many junk and good mails each of some features was. */
  void count(int[] keys, int[] junk, int[] good) {
    counts.count(keys, junk, good);
    recent.count(keys, junk, good);
  }

  /** This model after another lesson. */
  public SpamModel trainedWith(TrainingSample lesson) {
    FeatureCounts one =
        FeatureCounts.ofOne(
            lesson.features().toArray(), lesson.isJunk(), (int) lesson.day().toEpochDay());
    int mails = lesson.isTakenBack() ? -1 : 1;
    int junk = Math.max(0, junkMails + (lesson.isJunk() ? mails : 0));
    int good = Math.max(0, goodMails + (lesson.isJunk() ? 0 : mails));
    if (lesson.isTakenBack()) {
      return new SpamModel(junk, good, counts().minus(one));
    }
    SpamModel taught = new SpamModel(junk, good, counts, recent.plus(one));
    // What is forgotten, and when, must not hang on how the lessons lie.
    int room =
        Math.min(
            FeatureCounts.MAX_FEATURES - counts.size(),
            Math.min(MAX_RECENT_FEATURES, counts.size() / 8));
    boolean isMuch = taught.recent.size() > room;
    return (isMuch ? taught.inOne() : taught).withAtMost(MAX_MESSAGES);
  }

  private SpamModel inOne() {
    return new SpamModel(junkMails, goodMails, counts());
  }

  /** The same as if it was taught by at most so many junk mails, and so many good ones. */
  private SpamModel withAtMost(int mails) {
    int by = (Math.max(junkMails, goodMails) + mails - 1) / mails;
    return by <= 1 ? this : new SpamModel(junkMails / by, goodMails / by, counts().dividedBy(by));
  }

  /** What of it has to do with these features: enough to judge a message that has them. */
  public SpamModel restrictedTo(ImmutableIntArray features) {
    int[] keys = features.toArray();
    return new SpamModel(junkMails, goodMails, counts.of(keys), recent.of(keys));
  }

  /** What it says of a message. */
  public SpamVerdict classify(SpamFeatureSet features) {
    return classify(features, EMPTY);
  }

  /** The same together with what others taught, which his own lessons are soon to outweigh. */
  public SpamVerdict classify(SpamFeatureSet features, SpamModel others) {
    return new SpamClassifier(this, others.forOthers()).classify(features);
  }

  private SpamModel forOthers() {
    SpamModel lessened = forOthers.orElseGet(() -> withAtMost(MAX_SHARED_MESSAGES));
    if (forOthers.isEmpty()) {
      forOthers = Optional.of(lessened);
    }
    return lessened;
  }

  /**
   * What a message teaches whose reader says nothing of it: that it is junk, or good; empty:
   * nothing. Readers name junk, and seldom anything good, and mail changes. Who never named any
   * teaches nothing this way either.
   *
   * @param verdict on the message, by this model or one that knows more
   */
  public Optional<Boolean> autoTrainingLabel(SpamFeatureSet features, SpamVerdict verdict) {
    return junkMails == 0
        ? Optional.empty()
        : verdict
            .trainingLabel()
            // With little good mail known it is sure too soon, and would only get surer.
            .filter(isJunk -> !isJunk || !needsMoreHam())
            .or(() -> takesForGood(features, verdict) ? Optional.of(false) : Optional.empty());
  }

  /**
   * Whether a message that stays where it was put is to show what good mail is like. Where nearly
   * all was called junk so far the next will be, too, and its lesson be taken back: then only some
   * are tried.
   */
  private boolean takesForGood(SpamFeatureSet features, SpamVerdict verdict) {
    return needsMoreHam()
        && !verdict.isJunk()
        && Math.floorMod(features.sampleHash(), junkMails) < MAX_SPAM_PER_HAM * (goodMails + 1);
  }

  /** Whether it knows junk, and too little good mail to tell it apart. */
  public boolean needsMoreHam() {
    return junkMails > 0
        && goodMails < Math.min(MAX_AUTO_TRAINED_HAM, Math.max(SUFFICIENT_HAM, junkMails));
  }

  /** Its stored form; every later version reads it. */
  public byte[] toBytes() {
    return SpamModelCodec.write(this);
  }

  /**
   * Reads what {@link #toBytes} wrote.
   *
   * @throws IllegalArgumentException if it is none of that
   */
  public static SpamModel fromBytes(byte[] stored) {
    return SpamModelCodec.readModel(stored);
  }

  /** As {@code fromBytes(stored).restrictedTo(features)}, without building the whole model. */
  public static SpamModel fromBytes(byte[] stored, ImmutableIntArray features) {
    return SpamModelCodec.readModel(stored, features);
  }
}
