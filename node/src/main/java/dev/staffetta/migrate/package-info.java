/**
 * The node's side of import and export, and what it exchanges with the command line.
 *
 * <p>{@link dev.staffetta.migrate.ImportService} takes batches of messages, and {@link
 * dev.staffetta.migrate.ExportStream} reads an account. Both use {@link
 * dev.staffetta.migrate.Frame}s. The node never opens a file or a connection for them: {@code
 * source} reads old servers and files, and {@code archive} writes Maildir and mbox.
 */
package dev.staffetta.migrate;
