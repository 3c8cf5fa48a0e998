/**
 * Hosted domains: the accounts and aliases of each domain, the list of all domains, and the
 * directory port through which an administrator changes them.
 *
 * <p>The account itself is in {@code dev.staffetta.account}.
 */
package dev.staffetta.domain;
