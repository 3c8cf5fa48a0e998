/**
 * Splits IMAP input into frames (RFC 3501 2.2, RFC 7888): lines, literals and chunks of literals,
 * each within a size limit. The package knows no commands; {@link dev.staffetta.imap.grammar}
 * parses them.
 */
package dev.staffetta.imap.framing;
