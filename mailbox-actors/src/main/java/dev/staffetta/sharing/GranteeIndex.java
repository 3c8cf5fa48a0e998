package dev.staffetta.sharing;

import dev.staffetta.async.Stages;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Sharing;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Maintains a grantee's index of owners. An entry without a grant does no harm; an acknowledged
 * grant always has its entry.
 *
 * <p>An entry is written before its grant and stamped again after it, and is removed only if its
 * stamp is the one from before the grant was found missing. So a removal cannot overtake a new
 * grant.
 */
record GranteeIndex(SharingRecordStore records, Principals principals) {
  /**
   * Adds an entry. A full index first loses the entries of removed accounts and revoked grants.
   *
   * @return the grantee's record afterwards
   */
  CompletionStage<SharingRecord> add(
      AccountId owner, AccountId grantee, SharingRecord granteeRecord) {
    CompletionStage<?> pruned =
        isFull(granteeRecord, owner)
            ? Stages.mapInBatches(granteeRecord.owners(), other -> removeIfUnused(other, grantee))
            : Stages.done();
    return pruned
        .thenCompose(
            made ->
                records.change(
                    grantee,
                    record -> {
                      if (isFull(record, owner)) {
                        throw new Refusal(
                            Refusal.Code.LIMIT,
                            "at most %d accounts can share with %s"
                                .formatted(Sharing.MAX_OWNERS, grantee));
                      }
                      return record.withOwner(owner);
                    }))
        .thenApply(SharingRecordStore.Changed::after);
  }

  /**
   * Stamps an entry again after its grant was written, unless the grantee's account has been
   * replaced.
   */
  CompletionStage<?> confirm(AccountId owner, AccountId grantee, SharingRecord granteeRecord) {
    return records.change(
        grantee,
        record ->
            record.incarnation() == granteeRecord.incarnation() ? record.withOwner(owner) : record);
  }

  /** Removes an entry, unless its owner exists and has a grant for the grantee. */
  CompletionStage<Void> removeIfUnused(AccountId owner, AccountId grantee) {
    return records
        .current(grantee)
        .thenCompose(
            before -> {
              Optional<Long> stamp = before.stampOf(owner);
              return stamp.isEmpty()
                  ? Stages.done()
                  : isUsed(owner, grantee, before)
                      .thenCompose(
                          isUsed -> isUsed ? Stages.done() : remove(owner, grantee, stamp));
            });
  }

  private CompletionStage<Boolean> isUsed(
      AccountId owner, AccountId grantee, SharingRecord granteeRecord) {
    return records
        .current(owner)
        .thenCompose(
            record ->
                record.grantTo(owner, grantee, granteeRecord).isEmpty()
                    ? CompletableFuture.completedStage(false)
                    : principals.locate(owner).thenApply(Optional::isPresent));
  }

  private CompletionStage<Void> remove(AccountId owner, AccountId grantee, Optional<Long> stamp) {
    return records
        .change(
            grantee,
            record -> record.stampOf(owner).equals(stamp) ? record.withoutOwner(owner) : record)
        .thenAccept(changed -> {});
  }

  private static boolean isFull(SharingRecord record, AccountId owner) {
    return record.stampOf(owner).isEmpty() && record.owners().size() >= Sharing.MAX_OWNERS;
  }
}
