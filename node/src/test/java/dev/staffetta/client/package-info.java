/**
 * Minimal blocking protocol clients for tests and load generators. They fail on any unexpected
 * reply. Ordinary dialogue tests use scripts instead.
 */
package dev.staffetta.client;
