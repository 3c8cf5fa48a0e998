/**
 * Checks that an account reaches only its own data: on the real store with one partition, every id
 * that one account is shown is tried by another in every JMAP method and web route, and over IMAP.
 * The probes are in the resource {@code isolation/jmap-probes.txt}.
 */
package dev.staffetta.isolation;
