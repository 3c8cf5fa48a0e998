/**
 * A scripted SMTP and LMTP server that can misbehave and records what it receives, for tests of
 * outbound mail.
 */
package dev.staffetta.smtp.sink;
