/**
 * Splits SMTP client input into frames: lines, the message of a DATA, and the octets of a BDAT. The
 * framer works in the mode that the session sets.
 */
package dev.staffetta.smtp.framing;
