/**
 * A node's replicas: how they are opened ({@code LocalRaftGroups}), added and removed ({@code
 * RaftMembershipManager}), discarded and fetched again ({@code ReplicaRebuilder}) and monitored
 * ({@code ReplicaMonitor}). A {@code Partition} stays while its {@code Replica} comes and goes.
 * Other packages need only {@link dev.staffetta.store.replica.ReplicaManager} and what it returns.
 */
package dev.staffetta.store.replica;
