package dev.staffetta.spam;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.google.common.primitives.ImmutableIntArray;
import java.time.LocalDate;

/**
 * One message with which a user trains the spam filter. Takes about 4 bytes per feature in storage.
 *
 * @param features by their numbers, ascending, each once
 * @param isTakenBack whether the same was taught before, and was wrong
 * @param day on which it is taught
 */
@JsonTypeName("Lesson")
public record TrainingSample(
    ImmutableIntArray features, boolean isJunk, boolean isTakenBack, LocalDate day) {
  /** A message is junk, or is good. */
  public static TrainingSample of(SpamFeatureSet features, boolean isJunk, LocalDate day) {
    return new TrainingSample(features.sortedKeys(), isJunk, false, day);
  }

  /** That this was taught, and is not so. */
  public TrainingSample reverted() {
    return new TrainingSample(features, isJunk, true, day);
  }

  /** This sample with only those of its features that are among {@code wanted}, which ascend. */
  public TrainingSample restrictedTo(ImmutableIntArray wanted) {
    ImmutableIntArray.Builder both = ImmutableIntArray.builder();
    int next = 0;
    for (int i = 0; i < features.length(); i++) {
      int key = features.get(i);
      while (next < wanted.length() && wanted.get(next) <= key) {
        if (wanted.get(next++) == key) {
          both.add(key);
        }
      }
    }
    return new TrainingSample(both.build(), isJunk, isTakenBack, day);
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
  public static TrainingSample fromBytes(byte[] stored) {
    return SpamModelCodec.readSample(stored);
  }
}
