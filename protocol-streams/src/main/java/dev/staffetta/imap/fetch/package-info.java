/**
 * The data items of FETCH (RFC 9051 6.4.5) as values, and the untagged FETCH responses (RFC 9051
 * 7.5.2) as a stream of bytes. Commands are parsed in {@link dev.staffetta.imap.grammar}; flags are
 * changed in {@link dev.staffetta.imap.session}.
 */
package dev.staffetta.imap.fetch;
