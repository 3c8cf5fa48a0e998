package dev.staffetta.migrate.transfer;

/**
 * What the imports of all folders share during one pass over the source.
 *
 * @param followsMoves whether moved messages and renamed folders can be recognized
 */
record ImportPass(
    ImportOptions options,
    ImportReport report,
    ImportLedger ledger,
    ImportOrigins origins,
    FolderMapping mapping,
    DuplicateFilter duplicates,
    MoveDetector moves,
    boolean followsMoves) {}
