/**
 * The identity of a data directory: which node of which cluster it belongs to, whether its Raft
 * groups have been bootstrapped, and recovery when only one node is left ({@link
 * dev.staffetta.store.identity.SingleNodeRecovery}). Works on files only, while the store is
 * closed.
 */
package dev.staffetta.store.identity;
