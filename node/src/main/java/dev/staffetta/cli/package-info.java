/**
 * The {@code staffetta} command line: one class per command, and the formatting of their output.
 * Administrative commands call a running node's admin API through {@code dev.staffetta.cli.client};
 * {@code serve} and {@code cluster} start nodes, the latter through {@code
 * dev.staffetta.cli.local}.
 */
package dev.staffetta.cli;
