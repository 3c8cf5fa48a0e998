/**
 * Both ends of a partition's Raft log: {@code PartitionWriter} combines batches into entries, and
 * {@code PartitionStateMachine} applies them to {@code level}, identically on every replica. {@code
 * leader} and Ratis carry an entry from one to the other.
 */
package dev.staffetta.store.log;
