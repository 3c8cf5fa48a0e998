/**
 * IMAP NOTIFY (RFC 5465) for the mailboxes that are not selected.
 *
 * <p>A {@link dev.staffetta.imap.notify.FolderWatcher} follows the change feeds of the accounts
 * concerned and produces {@link dev.staffetta.imap.notify.FolderSnapshot}s. The session holds the
 * snapshot that its client knows and the newest one, and {@link
 * dev.staffetta.imap.notify.FolderReporter} turns their difference into responses. No event is ever
 * queued. The command, and the events of the selected mailbox, are in {@code imap.session}.
 */
package dev.staffetta.imap.notify;
