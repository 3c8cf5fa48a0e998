/** Principals and share notifications (RFC 9670). Both are in the user's own account. */
package dev.staffetta.jmap.principal;
