/**
 * Recovers partitions that have lost their quorum, while the store runs (docs/decisions/0251).
 * {@link dev.staffetta.store.recovery.RecoveryExchange} surveys the nodes and spreads recoveries
 * among them; {@link dev.staffetta.store.recovery.ClusterSurvey} finds the lost partitions and
 * their best replicas. It uses only the stores' links, so it needs neither partition 0 nor the
 * actor cluster.
 */
package dev.staffetta.store.recovery;
