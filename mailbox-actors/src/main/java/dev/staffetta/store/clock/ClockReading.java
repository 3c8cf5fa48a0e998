package dev.staffetta.store.clock;

/**
 * A node's wall clock, as reported to other nodes.
 *
 * @param millis the time since the epoch
 * @param offsetMillis how far the clock is ahead of the expected time; negative if behind, 0 if
 *     trusted
 * @param hasJumped whether the clock disagrees with its own earlier readings, regardless of other
 *     nodes
 */
public record ClockReading(long millis, long offsetMillis, boolean hasJumped) {}
