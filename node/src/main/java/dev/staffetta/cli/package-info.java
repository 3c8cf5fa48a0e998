/**
 * The {@code staffetta} command line. {@link dev.staffetta.cli.Staffetta} lists the commands, which
 * are in a subpackage for each topic. Administrative commands call a running node's admin API
 * through {@code dev.staffetta.cli.client}.
 */
package dev.staffetta.cli;
