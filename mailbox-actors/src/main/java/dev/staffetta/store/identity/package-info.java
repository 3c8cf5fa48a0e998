/**
 * Whose data a directory holds: which node of which cluster, whether its Raft groups have been
 * bootstrapped, and recovery when only one node is left ({@link
 * dev.staffetta.store.identity.SingleNodeRecovery}). Works on files only; nothing here is open.
 */
package dev.staffetta.store.identity;
