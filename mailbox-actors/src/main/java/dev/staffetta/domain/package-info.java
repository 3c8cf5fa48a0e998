/**
 * Hosted domains. {@link dev.staffetta.domain.ShardedDirectory} implements the directory port over
 * the subpackages.
 *
 * <p>Start at {@code entity}, which holds the state of a domain. {@code recipient} reads it for
 * each message; {@code account}, {@code alias} and {@code dkim} change it; {@code listing} pages
 * through it. The account itself is in {@code dev.staffetta.account}.
 */
package dev.staffetta.domain;
