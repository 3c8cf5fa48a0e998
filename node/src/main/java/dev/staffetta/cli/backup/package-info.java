/** The commands {@code backup} and {@code restore}. */
package dev.staffetta.cli.backup;
