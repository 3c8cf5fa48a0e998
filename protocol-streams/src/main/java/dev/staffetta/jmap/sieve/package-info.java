/** JMAP management of an account's Sieve scripts (RFC 9661), through the port for Sieve scripts. */
package dev.staffetta.jmap.sieve;
