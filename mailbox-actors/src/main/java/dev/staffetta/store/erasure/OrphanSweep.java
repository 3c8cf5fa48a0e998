package dev.staffetta.store.erasure;

import java.util.concurrent.CompletionStage;

/**
 * Deletes a feature's rows that belong to a removed domain, but are stored under another name, so
 * that no {@link ErasureStep} can find them. It runs before each erasure of a partition's files.
 */
public interface OrphanSweep {
  /** Scans a partition that this node leads. Safe to repeat. */
  CompletionStage<?> run(int partition);
}
