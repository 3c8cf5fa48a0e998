/**
 * The replies of an IMAP session as values, and the formatting of response codes, names and numbers
 * (RFC 3501 7). {@link dev.staffetta.imap.session} decides what is sent and when.
 */
package dev.staffetta.imap.reply;
