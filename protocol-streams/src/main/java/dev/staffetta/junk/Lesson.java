package dev.staffetta.junk;

import com.google.common.primitives.ImmutableIntArray;
import java.time.LocalDate;

/**
 * One message with which a user trains the spam filter. Takes about 4 bytes per feature in storage.
 *
 * @param features by their numbers, ascending, each once
 * @param isTakenBack whether the same was taught before, and was wrong
 * @param day on which it is taught
 */
public record Lesson(
    ImmutableIntArray features, boolean isJunk, boolean isTakenBack, LocalDate day) {
  /** A message is junk, or is good. */
  public static Lesson of(Features features, boolean isJunk, LocalDate day) {
    return new Lesson(features.numbers(), isJunk, false, day);
  }

  /** That this was taught, and is not so. */
  public Lesson takenBack() {
    return new Lesson(features, isJunk, true, day);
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
  public static Lesson fromBytes(byte[] stored) {
    return ModelFormat.readLesson(stored);
  }
}
