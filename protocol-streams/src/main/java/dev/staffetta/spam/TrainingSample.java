package dev.staffetta.spam;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.google.common.primitives.ImmutableIntArray;
import java.time.LocalDate;

/**
 * One message with which a user trains the spam filter. Takes about 4 bytes per feature in storage.
 *
 * @param features the feature keys, ascending and distinct
 * @param isTakenBack whether this reverts earlier training with the same sample
 * @param day the day of training
 */
@JsonTypeName("Lesson")
public record TrainingSample(
    ImmutableIntArray features, boolean isJunk, boolean isTakenBack, LocalDate day) {
  /** Creates a sample of spam or ham. */
  public static TrainingSample of(SpamFeatureSet features, boolean isJunk, LocalDate day) {
    return new TrainingSample(features.sortedKeys(), isJunk, false, day);
  }

  /** Returns the sample that undoes training with this one. */
  public TrainingSample reverted() {
    return new TrainingSample(features, isJunk, true, day);
  }

  /** Returns this sample restricted to the features in {@code wanted}, which must be ascending. */
  public TrainingSample restrictedTo(ImmutableIntArray wanted) {
    ImmutableIntArray.Builder common = ImmutableIntArray.builder();
    int next = 0;
    for (int i = 0; i < features.length(); i++) {
      int key = features.get(i);
      while (next < wanted.length() && wanted.get(next) <= key) {
        if (wanted.get(next++) == key) {
          common.add(key);
        }
      }
    }
    return new TrainingSample(common.build(), isJunk, isTakenBack, day);
  }

  /** Serializes the sample in a format that every later version can read. */
  public byte[] toBytes() {
    return SpamModelCodec.write(this);
  }

  /**
   * Reads what {@link #toBytes} wrote.
   *
   * @throws IllegalArgumentException if the bytes are not a valid sample
   */
  public static TrainingSample fromBytes(byte[] stored) {
    return SpamModelCodec.readSample(stored);
  }
}
