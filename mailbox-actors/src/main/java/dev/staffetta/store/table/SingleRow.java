package dev.staffetta.store.table;

/** The key of a table that has one row. */
public enum SingleRow {
  KEY
}
