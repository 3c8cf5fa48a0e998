/** Restores a backup into a new cluster, or a part of it into a running one. */
package dev.staffetta.backup.restore;
