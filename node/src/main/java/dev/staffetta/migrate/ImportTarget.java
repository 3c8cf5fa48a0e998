package dev.staffetta.migrate;

import dev.staffetta.ports.MailboxImports;

/**
 * The folder that an import writes to.
 *
 * @param mailbox its number; 0 for a name without messages
 */
public record ImportTarget(long mailbox, MailboxImports.Status status) {}
