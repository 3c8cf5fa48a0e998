package dev.staffetta.nemesis.relay;

/**
 * A bounce (DSN) for one recipient.
 *
 * @param account the sender that received it
 */
record Bounce(String recipient, String account) {}
