/**
 * Typed tables in the replicated store. A feature declares each {@link
 * dev.staffetta.store.table.Table} as a constant, reads it through {@link
 * dev.staffetta.store.table.Tables}, and changes it in a {@link
 * dev.staffetta.store.table.Transaction}. Splits, backups, restores and erasure follow from the
 * table's {@link dev.staffetta.store.keys.KeyFamily}.
 */
package dev.staffetta.store.table;
