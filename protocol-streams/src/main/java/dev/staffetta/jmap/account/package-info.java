/**
 * The accounts that a user can access, and their capabilities. {@link
 * dev.staffetta.jmap.account.SharedAccountPolicy} lists the methods that may run in another user's
 * account; they get ports that show only what is granted ({@link
 * dev.staffetta.jmap.account.SharedEmailIndex}, {@link dev.staffetta.jmap.account.SharedFolders}).
 * Principals and share notifications (RFC 9670) are in {@code dev.staffetta.jmap.principal}.
 */
package dev.staffetta.jmap.account;
