package dev.staffetta.migrate;

/**
 * A message that an earlier import brought.
 *
 * @param uid in the folder here
 */
public record ImportedEntry(long uid, MessageInfo source) {}
