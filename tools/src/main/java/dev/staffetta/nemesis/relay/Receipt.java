package dev.staffetta.nemesis.relay;

/**
 * The arrival of a message for one recipient.
 *
 * @param nanos the arrival time
 * @param isAcknowledged whether the relay got a 250
 * @param isWhole whether the content is intact
 */
record Receipt(String recipient, long nanos, boolean isAcknowledged, boolean isWhole) {}
