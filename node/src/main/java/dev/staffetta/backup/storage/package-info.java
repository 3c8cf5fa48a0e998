/** Where backups are kept: named objects in a directory or an S3 bucket. */
package dev.staffetta.backup.storage;
