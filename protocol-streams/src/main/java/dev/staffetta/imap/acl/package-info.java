/**
 * Shared folders in IMAP (RFC 4314, RFC 2342), over {@link dev.staffetta.ports.Sharing}. {@link
 * dev.staffetta.imap.acl.VisibleFolders} resolves a name to a mailbox and the user's rights on it;
 * {@link dev.staffetta.imap.acl.SelectionGuard} watches the rights on the selected mailbox. The
 * commands are handled in {@code imap.session}.
 */
package dev.staffetta.imap.acl;
