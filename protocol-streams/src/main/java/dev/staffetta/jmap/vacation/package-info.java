/** JMAP vacation auto-replies (RFC 8621 8), through the port for vacation settings. */
package dev.staffetta.jmap.vacation;
