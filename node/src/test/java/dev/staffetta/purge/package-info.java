/** Purged data leaves every file: markers are planted, found in the decoded files, and purged. */
package dev.staffetta.purge;
