/**
 * The work of {@code staffetta import}: {@link dev.staffetta.cli.migrate.AccountImport} maps a
 * source's folders to ours, {@code ImportPlan} finds what is missing or changed, and {@code
 * BatchUploader} sends it.
 */
package dev.staffetta.cli.migrate;
