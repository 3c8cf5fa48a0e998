/** The rate limit for the store's background work, which follows the latency of writes. */
package dev.staffetta.store.throttle;
