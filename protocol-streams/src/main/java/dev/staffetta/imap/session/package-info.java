/**
 * The IMAP session as a value (RFC 3501 3): its state, the command handlers, and the updates that
 * tell the client about other sessions' changes. Inputs enter at {@link
 * dev.staffetta.imap.session.ImapSession}, and {@link
 * dev.staffetta.imap.session.ImapCommandHandler} dispatches each command.
 *
 * <p>Pure: no socket, clock, thread or port. A call to a port is an {@link
 * dev.staffetta.imap.session.ImapEffect}, executed by {@link dev.staffetta.imap.ImapProtocol}.
 */
package dev.staffetta.imap.session;
