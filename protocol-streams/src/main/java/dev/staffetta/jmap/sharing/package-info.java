/** The rights on a mailbox: {@code myRights} and {@code shareWith}. */
package dev.staffetta.jmap.sharing;
