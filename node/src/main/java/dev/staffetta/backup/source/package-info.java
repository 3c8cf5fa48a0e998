/**
 * Reads a running cluster for a backup, straight from its replicas: no entity is started. Start at
 * {@link dev.staffetta.backup.source.BackupSource}.
 */
package dev.staffetta.backup.source;
