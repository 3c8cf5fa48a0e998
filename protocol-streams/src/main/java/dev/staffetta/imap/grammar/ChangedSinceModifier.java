package dev.staffetta.imap.grammar;

/**
 * Limits a FETCH to changed messages (RFC 7162 3.1.4.1, 3.2.6).
 *
 * @param modseq only messages with a higher modseq are fetched
 * @param vanished whether expunged messages are reported too
 */
public record ChangedSinceModifier(long modseq, boolean vanished) {}
