package dev.staffetta.migrate;

/**
 * A message that an earlier import added.
 *
 * @param uid its UID in the folder on this server
 */
public record ImportedEntry(long uid, MessageInfo source) {}
