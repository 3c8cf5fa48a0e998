/**
 * Other users' accounts in JMAP. {@link dev.staffetta.jmap.sharing.SharedAccountPolicy} lists the
 * methods that may run in one; they get ports that show only what is granted ({@link
 * dev.staffetta.jmap.sharing.SharedEmailIndex}, {@link dev.staffetta.jmap.sharing.SharedFolders}).
 * Principals and share notifications (RFC 9670) are in {@code dev.staffetta.jmap.principal}.
 */
package dev.staffetta.jmap.sharing;
