package dev.staffetta.nemesis.relay;

/** How a destination behaves. */
enum DestinationBehavior {
  /** Accepts everything. */
  SOUND,
  /** Refuses each recipient the first time. */
  GREYLISTS,
  /** Ends every fifth transaction with 421. */
  BREAKS_OFF,
  /** Drops the connection after every fourth message's final dot, and discards the message. */
  DROPS,
  /** Drops the connection after every fourth message's final dot, and keeps the message. */
  KEEPS_AND_DROPS,
  /** Delays its reply to each message. */
  SLOW,
  /** Knows only some recipients. */
  KNOWS_SOME,
  /** Rejects each message permanently at the end of DATA. */
  FULL,
  /** Refuses connections for some time. */
  AWAY,
  /** Greets with 421 for some time. */
  BUSY;

  /** Every second destination is reliable; the rest cycle through the other behaviours. */
  static DestinationBehavior of(int destination) {
    DestinationBehavior[] all = values();
    return destination % 2 == 1 ? SOUND : all[1 + destination / 2 % (all.length - 1)];
  }
}
