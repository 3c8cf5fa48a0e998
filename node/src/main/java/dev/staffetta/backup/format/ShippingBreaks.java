package dev.staffetta.backup.format;

import com.google.common.primitives.Longs;
import java.time.Instant;

/**
 * The objects in which a primary says that it has stopped shipping on purpose, so that its silence
 * is no sign of its death. The next shipment ends a break, so nothing has to be deleted. Calls
 * block.
 */
public final class ShippingBreaks {
  private static final String FOLDER = "breaks/";

  private ShippingBreaks() {}

  /** Records that a timeline's primary runs without shipping, unless that is known. */
  public static void begin(Repository repository, Timeline timeline, Instant now) {
    if (!isOngoing(repository, timeline)) {
      repository.writeBytes(FOLDER + timeline.folder(), Longs.toByteArray(now.toEpochMilli()));
    }
  }

  /** Whether a primary has shipped nothing since its last break began, or nothing at all. */
  public static boolean isOngoing(Repository repository, Timeline timeline) {
    long sinceMillis =
        repository.readBytes(FOLDER + timeline.folder()).map(Longs::fromByteArray).orElse(0L);
    return !Shipments.since(repository, timeline.folder(), Instant.ofEpochMilli(sinceMillis))
        .hasNext();
  }
}
