package dev.staffetta.spam;

import com.google.common.primitives.ImmutableIntArray;

/**
 * The spam model of releases up to 0.3.0: word counts of spam and ham. Immutable: training with a
 * sample returns a new model.
 */
public final class SpamModel {
  /** The untrained model. */
  public static final SpamModel EMPTY = new SpamModel(0, 0, FeatureCounts.NONE);

  /**
   * The maximum count of spam or ham messages; beyond it all counts are scaled down, so that none
   * grows without bound.
   */
  private static final int MAX_MESSAGES = 50_000;

  /**
   * The maximum size of the recent counts, about twenty samples; also limited to an eighth of the
   * main counts.
   */
  private static final int MAX_RECENT_FEATURES = 4096;

  private static final long BYTES_PER_FEATURE = 12;

  private final int spamCount;
  private final int hamCount;
  private final FeatureCounts counts;

  /**
   * Recent counts not yet merged into the main counts, so that training does not copy the whole
   * model each time.
   */
  private final FeatureCounts recentCounts;

  SpamModel(int spamCount, int hamCount, FeatureCounts counts) {
    this(spamCount, hamCount, counts, FeatureCounts.NONE);
  }

  private SpamModel(int spamCount, int hamCount, FeatureCounts counts, FeatureCounts recentCounts) {
    this.recentCounts = recentCounts;
    this.spamCount = spamCount;
    this.hamCount = hamCount;
    this.counts = counts;
  }

  public int spamCount() {
    return spamCount;
  }

  public int hamCount() {
    return hamCount;
  }

  /** The estimated heap usage. */
  public long sizeInBytes() {
    return BYTES_PER_FEATURE * (counts.size() + recentCounts.size());
  }

  /** Whether the model is untrained. */
  public boolean isEmpty() {
    return spamCount + hamCount == 0;
  }

  /** The main and recent counts, merged on demand. */
  FeatureCounts counts() {
    return recentCounts.size() == 0 ? counts : counts.plus(recentCounts);
  }

  /** Adds the spam and ham counts of each key to the given arrays. */
  void count(int[] keys, int[] spam, int[] ham) {
    counts.count(keys, spam, ham);
    recentCounts.count(keys, spam, ham);
  }

  /** Returns this model after training with a sample. */
  public SpamModel trainedWith(TrainingSample sample) {
    FeatureCounts sampleCounts =
        FeatureCounts.ofOne(
            sample.features().toArray(), sample.isJunk(), (int) sample.day().toEpochDay());
    int delta = sample.isTakenBack() ? -1 : 1;
    int spam = Math.max(0, spamCount + (sample.isJunk() ? delta : 0));
    int ham = Math.max(0, hamCount + (sample.isJunk() ? 0 : delta));
    if (sample.isTakenBack()) {
      return new SpamModel(spam, ham, counts().minus(sampleCounts));
    }
    SpamModel trained = new SpamModel(spam, ham, counts, recentCounts.plus(sampleCounts));
    // Eviction must not depend on how the counts are split between main and recent.
    int room =
        Math.min(
            FeatureCounts.MAX_FEATURES - counts.size(),
            Math.min(MAX_RECENT_FEATURES, counts.size() / 8));
    boolean needsMerge = trained.recentCounts.size() > room;
    return (needsMerge ? trained.merged() : trained).withAtMost(MAX_MESSAGES);
  }

  private SpamModel merged() {
    return new SpamModel(spamCount, hamCount, counts());
  }

  /** Scales the model down to at most the given number of spam messages and of ham messages. */
  private SpamModel withAtMost(int maxMessages) {
    int divisor = (Math.max(spamCount, hamCount) + maxMessages - 1) / maxMessages;
    return divisor <= 1
        ? this
        : new SpamModel(spamCount / divisor, hamCount / divisor, counts().dividedBy(divisor));
  }

  /** Returns the part of the model needed to classify a message with these features. */
  public SpamModel restrictedTo(ImmutableIntArray features) {
    int[] keys = features.toArray();
    return new SpamModel(spamCount, hamCount, counts.of(keys), recentCounts.of(keys));
  }

  public SpamVerdict classify(SpamFeatureSet features) {
    return new SpamClassifier(this).classify(features);
  }

  /** Serializes the model in a format that every later version can read. */
  public byte[] toBytes() {
    return SpamModelCodec.write(this);
  }

  /**
   * Reads what {@link #toBytes} wrote.
   *
   * @throws IllegalArgumentException if the bytes are not a valid model
   */
  public static SpamModel fromBytes(byte[] stored) {
    return SpamModelCodec.readModel(stored);
  }

  /** As {@code fromBytes(stored).restrictedTo(features)}, without building the whole model. */
  public static SpamModel fromBytes(byte[] stored, ImmutableIntArray features) {
    return SpamModelCodec.readModel(stored, features);
  }
}
