package dev.staffetta.ports;

/**
 * A message of the server's own that gets no archive copy: one with a secret link, or a double
 * bounce, which may be about a copy. Delivery recognizes this type.
 */
public record UnarchivedMessage(SpooledMessage message) implements DelegatingMessage {}
