/**
 * IMAP commands as values, and their parsers: the formal syntax of RFC 3501 9 and of the supported
 * extensions. Pure functions from bytes to records; nothing here depends on a session, a mailbox or
 * a port.
 */
package dev.staffetta.imap.grammar;
