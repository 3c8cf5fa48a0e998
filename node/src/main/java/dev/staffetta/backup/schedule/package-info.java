/** The cluster's backup schedule, and the metrics of its backups. */
package dev.staffetta.backup.schedule;
