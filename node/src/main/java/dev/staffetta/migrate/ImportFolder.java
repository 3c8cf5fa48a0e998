package dev.staffetta.migrate;

/**
 * A folder of the account, to which earlier imports may have added messages.
 *
 * @param mailbox its number in the import API's URLs
 */
public record ImportFolder(String name, long mailbox) {}
