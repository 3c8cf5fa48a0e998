/**
 * Finds damage before a reader does. A {@link dev.staffetta.store.scrub.VerificationRequest} goes
 * through a partition's log; each replica's {@link dev.staffetta.store.scrub.ReplicaScrubber} then
 * reads all its data, repairs what it can, and compares a digest with the other replicas.
 */
package dev.staffetta.store.scrub;
