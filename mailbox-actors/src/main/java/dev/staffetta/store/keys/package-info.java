/**
 * The types that users of the store work with: {@link dev.staffetta.store.keys.KeyFamily} declares
 * all keys, {@link dev.staffetta.store.keys.WriteBatch} changes them atomically, and {@link
 * dev.staffetta.store.keys.ReplicaReader} reads them. Plain data, independent of Raft and the disk.
 */
package dev.staffetta.store.keys;
