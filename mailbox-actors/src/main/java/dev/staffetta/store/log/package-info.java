/**
 * Both ends of a partition's Raft log: {@code PartitionWriter} combines batches into entries, and
 * {@code PartitionStateMachine} applies them to LevelDB, identically on every replica. The {@code
 * leader} package and Ratis carry an entry from one to the other.
 */
package dev.staffetta.store.log;
