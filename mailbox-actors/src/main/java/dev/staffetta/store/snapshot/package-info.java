/**
 * Transfer of a whole replica to a node that is new or too far behind for the log: {@code
 * SnapshotSource} serves it, {@code SnapshotReceiver} fetches it, and {@code
 * SnapshotTransferManager} limits concurrency and bandwidth.
 */
package dev.staffetta.store.snapshot;
