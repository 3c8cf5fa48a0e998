/**
 * Benchmarks that measure a mail server over its sockets and print the results, without assertions.
 * They work with any SMTP and IMAP server, so that servers can be compared.
 */
package dev.staffetta.load;
