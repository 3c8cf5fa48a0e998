package dev.staffetta.load.provider;

/**
 * One connection of a client, from connect to close.
 *
 * @param dueNanos when it begins, from the start of its step
 */
record Request(long dueNanos, Kind kind, int account) {
  enum Kind {
    INBOUND(6),
    SUBMISSION(1),
    POLL(1),
    POLL_AND_FLAG(2),
    POLL_FLAG_AND_MOVE(1);

    /** Per account. */
    final int perHour;

    Kind(int perHour) {
      this.perHour = perHour;
    }
  }
}
