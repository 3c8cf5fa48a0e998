package dev.staffetta.load.aged;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A folder whose messages span ten years, form threads and are mostly read. A third of its UIDs are
 * expunged.
 */
record AgedFolder(String name, int size, long seed) {
  static final double EXPUNGED_SHARE = 1.0 / 3;
  private static final double REPLY_SHARE = 0.4;
  private static final double SEEN_SHARE = 0.9;
  private static final double FLAGGED_SHARE = 0.01;
  private static final int MAX_REPLY_DISTANCE = 20;
  private static final Instant BEGIN = Instant.parse("2016-01-01T00:00:00Z");
  private static final Duration SPAN = Duration.ofDays(3_650);

  AgedFolder withSize(int messages) {
    return new AgedFolder(name, messages, seed);
  }

  /** Generates the messages, oldest first. */
  List<AgedMessage> messages() {
    Random random = new Random(seed);
    List<AgedMessage> messages = new ArrayList<>(size);
    long uid = 0;
    for (int number = 0; number < size; number++) {
      do {
        uid++;
      } while (random.nextDouble() < EXPUNGED_SHARE);
      int parent = number - 1 - random.nextInt(MAX_REPLY_DISTANCE);
      boolean isReply = parent >= 0 && random.nextDouble() < REPLY_SHARE;
      messages.add(
          new AgedMessage(
              seed,
              number,
              uid,
              isReply ? messages.get(parent).thread() : number,
              BEGIN.getEpochSecond() + SPAN.toSeconds() * number / size,
              random.nextDouble() < SEEN_SHARE,
              random.nextDouble() < FLAGGED_SHARE));
    }
    return messages;
  }
}
