package dev.staffetta.migrate;

/**
 * Names an exported value or row of per-account data. The components are JSON fields.
 *
 * @param rowId empty for a type with one value
 */
public record DataFileInfo(String type, String rowId) {}
