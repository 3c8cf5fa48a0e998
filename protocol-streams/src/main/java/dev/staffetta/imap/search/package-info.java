/**
 * The search keys of SEARCH (RFC 9051 6.4.4) as values, and the search itself: over the mailbox's
 * message table, then the message summaries and, last, the message bytes. Commands are parsed in
 * {@link dev.staffetta.imap.grammar}.
 */
package dev.staffetta.imap.search;
