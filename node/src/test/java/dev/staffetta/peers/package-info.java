/**
 * Interoperability tests with third-party servers and clients on loopback; skipped where those are
 * not installed.
 */
package dev.staffetta.peers;
