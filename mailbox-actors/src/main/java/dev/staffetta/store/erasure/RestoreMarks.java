package dev.staffetta.store.erasure;

import dev.staffetta.async.Stages;
import dev.staffetta.store.Store;
import dev.staffetta.store.deleted.UndeleteKeys;
import dev.staffetta.store.keys.CompareAndSet;
import dev.staffetta.store.keys.StoreKeys;
import dev.staffetta.store.keys.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Records that a restore is creating a domain. Each creation sets or deletes the mark, so that the
 * mark of a restore that has failed never vouches for another tenant.
 */
public record RestoreMarks(Store store) {
  /**
   * Sets or deletes the mark, and leaves that of an existing domain alone.
   *
   * @param isAbsent asks the entity whether the domain does not exist
   */
  public CompletionStage<Void> set(
      String domain, Optional<byte[]> mark, Supplier<CompletionStage<Boolean>> isAbsent) {
    byte[] key = UndeleteKeys.restoredDomain(domain);
    byte[] history = StoreKeys.highest(ErasureKeys.persistenceId(domain));
    return store
        .getAtLeader(store.partitionOf(domain), List.of(key, history))
        .thenCompose(
            stored -> {
              if (stored.get(0).isEmpty() && mark.isEmpty()) {
                return Stages.done();
              }
              WriteBatch.Builder batch =
                  WriteBatch.builder().requireUnchanged(history, stored.get(1));
              mark.ifPresentOrElse(value -> batch.put(key, value), () -> batch.delete(key));
              return isAbsent
                  .get()
                  .thenCompose(isMet -> isMet ? write(domain, batch.build()) : Stages.done());
            });
  }

  /**
   * The requirement fails if the domain has just been created, and so will the caller's creation.
   */
  private CompletionStage<Void> write(String domain, WriteBatch batch) {
    return CompareAndSet.isApplied(store.writeAtLeader(store.partitionOf(domain), batch))
        .thenAccept(isApplied -> {});
  }
}
