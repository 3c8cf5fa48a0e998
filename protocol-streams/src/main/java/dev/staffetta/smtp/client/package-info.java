/**
 * The SMTP and LMTP client (RFC 5321, RFC 2033): framer, grammar and pure session for one
 * connection. It is told where to connect and with what security; it does no DNS lookups and
 * schedules no retries.
 */
package dev.staffetta.smtp.client;
