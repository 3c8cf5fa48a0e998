/**
 * Annotations that mail clients attach to an account and its mailboxes (METADATA, RFC 5464): entry
 * names, requests, and the stored form. Commands and replies are in {@link
 * dev.staffetta.imap.grammar} and {@link dev.staffetta.imap.session}.
 */
package dev.staffetta.imap.metadata;
