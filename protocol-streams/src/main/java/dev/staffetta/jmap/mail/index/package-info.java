/**
 * The index of an account's emails across all its mailboxes: {@link
 * dev.staffetta.jmap.mail.index.AccountEmailIndex} answers the queries of {@link
 * dev.staffetta.ports.EmailIndex}. Everything is derived from the mailboxes, except the assignment
 * of emails to threads ({@link dev.staffetta.jmap.mail.index.EmailMetadataStore}), since a thread
 * id given to clients must never change.
 *
 * <p>The package uses neither actors nor JSON: {@code dev.staffetta.emailindex} runs one index for
 * each active account, on the leader of the account's partition; tests run it over maps.
 */
package dev.staffetta.jmap.mail.index;
