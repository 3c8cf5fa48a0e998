package dev.staffetta.junk;

import com.google.common.primitives.ImmutableIntArray;
import java.util.Optional;

/**
 * A spam filter model, trained on spam and ham. Immutable: training with a sample returns a new
 * model.
 */
public final class JunkModel {
  /** Nothing was taught. */
  public static final JunkModel EMPTY = new JunkModel(0, 0, Counts.NONE);

  /** More of a kind count as less each, so that no number grows for ever. */
  private static final int MOST_MAILS = 50_000;

  /** Of others' mails as many count as a reader has judged after some days. */
  private static final int MOST_OF_OTHERS = 200;

  /** So many good mails are learnt for the junk that was named, and more for more of it. */
  private static final int ENOUGH_GOOD = 50;

  private static final int MOST_GOOD_UNASKED = 500;

  /** With more junk than this for each good mail, new mail is hardly likely to be good. */
  private static final int JUNK_A_GOOD = 20;

  /** Features of some twenty lessons; no more than an eighth of the others are kept apart. */
  private static final int MOST_RECENT = 4096;

  private final int junkMails;
  private final int goodMails;
  private final Counts counts;

  /** To be added to those: a lesson would else copy all that was ever taught. */
  private final Counts recent;

  /** Made by whoever needs it first; two threads at once make the same. */
  private volatile Optional<JunkModel> forOthers = Optional.empty();

  JunkModel(int junkMails, int goodMails, Counts counts) {
    this(junkMails, goodMails, counts, Counts.NONE);
  }

  private JunkModel(int junkMails, int goodMails, Counts counts, Counts recent) {
    this.recent = recent;
    this.junkMails = junkMails;
    this.goodMails = goodMails;
    this.counts = counts;
  }

  public int junkMails() {
    return junkMails;
  }

  public int goodMails() {
    return goodMails;
  }

  /** Whether nothing was taught. */
  public boolean isEmpty() {
    return junkMails + goodMails == 0;
  }

  /** All in one, which may have to be made. */
  Counts counts() {
    return recent.size() == 0 ? counts : counts.plus(recent);
  }

  /** Adds in how many junk and good mails each of some features was. */
  void count(int[] keys, int[] junk, int[] good) {
    counts.count(keys, junk, good);
    recent.count(keys, junk, good);
  }

  /** This model after another lesson. */
  public JunkModel after(Lesson lesson) {
    Counts one =
        Counts.ofOne(lesson.features().toArray(), lesson.isJunk(), (int) lesson.day().toEpochDay());
    int mails = lesson.isTakenBack() ? -1 : 1;
    int junk = Math.max(0, junkMails + (lesson.isJunk() ? mails : 0));
    int good = Math.max(0, goodMails + (lesson.isJunk() ? 0 : mails));
    if (lesson.isTakenBack()) {
      return new JunkModel(junk, good, counts().minus(one));
    }
    JunkModel taught = new JunkModel(junk, good, counts, recent.plus(one));
    // What is forgotten, and when, must not hang on how the lessons lie.
    int room = Math.min(Counts.MOST - counts.size(), Math.min(MOST_RECENT, counts.size() / 8));
    boolean isMuch = taught.recent.size() > room;
    return (isMuch ? taught.inOne() : taught).withAtMost(MOST_MAILS);
  }

  private JunkModel inOne() {
    return new JunkModel(junkMails, goodMails, counts());
  }

  /** The same as if it was taught by at most so many junk mails, and so many good ones. */
  private JunkModel withAtMost(int mails) {
    int by = (Math.max(junkMails, goodMails) + mails - 1) / mails;
    return by <= 1 ? this : new JunkModel(junkMails / by, goodMails / by, counts().divided(by));
  }

  /** What of it has to do with these features: enough to judge a message that has them. */
  public JunkModel about(ImmutableIntArray features) {
    int[] keys = features.toArray();
    return new JunkModel(junkMails, goodMails, counts.of(keys), recent.of(keys));
  }

  /** What it says of a message. */
  public JunkVerdict judge(Features features) {
    return judge(features, EMPTY);
  }

  /** The same together with what others taught, which his own lessons are soon to outweigh. */
  public JunkVerdict judge(Features features, JunkModel others) {
    return new Judgement(this, others.forOthers()).of(features);
  }

  private JunkModel forOthers() {
    JunkModel lessened = forOthers.orElseGet(() -> withAtMost(MOST_OF_OTHERS));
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
  public Optional<Boolean> unaskedLesson(Features features, JunkVerdict verdict) {
    return junkMails == 0
        ? Optional.empty()
        : verdict
            .lesson()
            // With little good mail known it is sure too soon, and would only get surer.
            .filter(isJunk -> !isJunk || !lacksGood())
            .or(() -> takesForGood(features, verdict) ? Optional.of(false) : Optional.empty());
  }

  /**
   * Whether a message that stays where it was put is to show what good mail is like. Where nearly
   * all was called junk so far the next will be, too, and its lesson be taken back: then only some
   * are tried.
   */
  private boolean takesForGood(Features features, JunkVerdict verdict) {
    return lacksGood()
        && !verdict.isJunk()
        && Math.floorMod(features.lot(), junkMails) < JUNK_A_GOOD * (goodMails + 1);
  }

  /** Whether it knows junk, and too little good mail to tell it apart. */
  public boolean lacksGood() {
    return junkMails > 0
        && goodMails < Math.min(MOST_GOOD_UNASKED, Math.max(ENOUGH_GOOD, junkMails));
  }

  /** Its stored form; every later version reads it. */
  public byte[] toBytes() {
    return ModelFormat.write(this);
  }

  /**
   * Reads what {@link #toBytes} wrote.
   *
   * @throws IllegalArgumentException if it is none of that
   */
  public static JunkModel fromBytes(byte[] stored) {
    return ModelFormat.readModel(stored);
  }
}
