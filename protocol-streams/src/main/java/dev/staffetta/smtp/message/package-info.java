/**
 * Processes a message while it is spooled and delivered: header inspection, the additions and
 * restrictions for submitted messages (RFC 6409), and sender authorization. Independent of the
 * session.
 */
package dev.staffetta.smtp.message;
