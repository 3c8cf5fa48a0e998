/**
 * The blocking client of the admin API that the commands use. Start at {@link
 * dev.staffetta.cli.client.AdminClient}, which gives access to the clients for domains, accounts,
 * aliases, Sieve scripts and the outbound queue.
 */
package dev.staffetta.cli.client;
