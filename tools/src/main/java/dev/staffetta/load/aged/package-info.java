/**
 * Accounts with ten years of mail: {@link dev.staffetta.load.aged.AgedAccount} describes one, two
 * fillers put it on a server, and {@code AgedAccountsTest} runs every command and job on the
 * largest.
 */
package dev.staffetta.load.aged;
