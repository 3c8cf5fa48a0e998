package dev.staffetta.nemesis.fault;

import java.time.Duration;
import java.util.Random;

/**
 * What packet loss does to a TCP connection, for a proxy that cannot drop packets: it stalls until
 * a retransmission arrives. This is kinder than a real link, where the congestion window shrinks
 * too.
 */
final class PacketLoss {
  private static final int SEGMENT_BYTES = 1_448;

  /** Linux's minimum retransmission timeout, which doubles with each further loss (RFC 6298). */
  private static final long TIMEOUT_MILLIS = 200;

  private PacketLoss() {}

  /** How long one write is delayed. */
  static Duration stall(int bytes, double lossRate, Random random) {
    long millis = 0;
    for (int left = bytes; left > 0; left -= SEGMENT_BYTES) {
      // Later segments reveal a first loss at once (fast retransmit); the last has none.
      boolean needsTimeout = left <= SEGMENT_BYTES || random.nextDouble() < lossRate;
      for (long timeout = TIMEOUT_MILLIS;
          needsTimeout && random.nextDouble() < lossRate;
          timeout *= 2) {
        millis += timeout;
      }
    }
    return Duration.ofMillis(millis);
  }
}
