/**
 * Formation and membership of the actor cluster: which node may join, which one founds the cluster,
 * when a node is marked down and how it leaves. Replica placement is decided elsewhere ({@code
 * placement}); this package only asks Raft who the leader is.
 */
package dev.staffetta.cluster;
