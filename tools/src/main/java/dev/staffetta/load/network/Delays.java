package dev.staffetta.load.network;

import java.time.Duration;

/**
 * What a real network and disk add to loopback and a local disk.
 *
 * @param roundTrip between two machines
 * @param fsync added to each fsync and fdatasync
 */
public record Delays(Duration roundTrip, Duration fsync) {
  public static final Delays NONE = new Delays(Duration.ZERO, Duration.ZERO);

  /** As between a cloud's availability zones, with its block storage. */
  public static final Delays CLOUD = new Delays(Duration.ofMillis(1), Duration.ofMillis(2));
}
