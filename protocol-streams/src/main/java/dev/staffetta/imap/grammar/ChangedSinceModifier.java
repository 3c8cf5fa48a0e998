package dev.staffetta.imap.grammar;

/**
 * Limits a FETCH to what changed (RFC 7162 3.1.4.1, 3.2.6).
 *
 * @param modseq only messages with a higher one
 * @param vanished whether messages that are gone are to be told too
 */
public record ChangedSinceModifier(long modseq, boolean vanished) {}
