/**
 * SORT and THREAD (RFC 5256): orders messages and groups them into threads, using the mailbox's
 * message table and the message summaries. The messages are selected by {@link
 * dev.staffetta.imap.search}.
 */
package dev.staffetta.imap.sort;
