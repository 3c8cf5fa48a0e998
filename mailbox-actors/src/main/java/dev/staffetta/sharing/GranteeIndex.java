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
record GranteeIndex(SharingNoteStore notes, Principals principals) {
  /**
   * Adds an entry. A full index first loses the entries of removed accounts and revoked grants.
   *
   * @return the grantee's note afterwards
   */
  CompletionStage<SharingNote> add(AccountId owner, AccountId grantee, SharingNote granteeNote) {
    CompletionStage<?> pruned =
        isFull(granteeNote, owner)
            ? Stages.mapInBatches(granteeNote.owners(), other -> removeIfUnused(other, grantee))
            : Stages.done();
    return pruned
        .thenCompose(
            made ->
                notes.change(
                    grantee,
                    note -> {
                      if (isFull(note, owner)) {
                        throw new Refusal(
                            Refusal.Code.LIMIT,
                            "at most %d accounts can share with %s"
                                .formatted(Sharing.MAX_OWNERS, grantee));
                      }
                      return note.withOwner(owner);
                    }))
        .thenApply(SharingNoteStore.Changed::after);
  }

  /**
   * Stamps an entry again after its grant was written, unless the grantee's account has been
   * replaced.
   */
  CompletionStage<?> confirm(AccountId owner, AccountId grantee, SharingNote granteeNote) {
    return notes.change(
        grantee,
        note -> note.incarnation() == granteeNote.incarnation() ? note.withOwner(owner) : note);
  }

  /** Removes an entry, unless its owner exists and has a grant for the grantee. */
  CompletionStage<Void> removeIfUnused(AccountId owner, AccountId grantee) {
    return notes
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
      AccountId owner, AccountId grantee, SharingNote granteeNote) {
    return notes
        .current(owner)
        .thenCompose(
            note ->
                note.grantTo(owner, grantee, granteeNote).isEmpty()
                    ? CompletableFuture.completedStage(false)
                    : principals.locate(owner).thenApply(Optional::isPresent));
  }

  private CompletionStage<Void> remove(AccountId owner, AccountId grantee, Optional<Long> stamp) {
    return notes
        .change(
            grantee, note -> note.stampOf(owner).equals(stamp) ? note.withoutOwner(owner) : note)
        .thenAccept(changed -> {});
  }

  private static boolean isFull(SharingNote note, AccountId owner) {
    return note.stampOf(owner).isEmpty() && note.owners().size() >= Sharing.MAX_OWNERS;
  }
}
