package dev.staffetta.sharing;

import dev.staffetta.account.auth.AccountLocator.LocatedAccount;
import dev.staffetta.async.Stages;
import dev.staffetta.model.Access;
import dev.staffetta.model.AccountId;
import dev.staffetta.model.Refusal;
import dev.staffetta.ports.Folders;
import dev.staffetta.ports.Sharing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Changes the grant of one account to another. Thread-safe.
 *
 * <p>The write to the owner's note is the one that counts. Before it, the grantee's index gets the
 * owner, both notes get an incarnation, and both accounts are seen to exist. A crash at any point
 * leaves the old grant or the new one. An account that is erased later takes its incarnation with
 * it, and the grant ends.
 */
record GrantWriter(
    SharingNoteStore notes, GranteeIndex index, Principals principals, Folders folders) {

  /**
   * A change of a grant.
   *
   * @param owner the owner, with its current address
   * @param check sees the owner's note within the atomic change, and may refuse
   * @param ifDomainsDiffer the refusal to add rights where the domains may not share
   */
  record Request(
      AccountId owner,
      AccountId grantee,
      UnaryOperator<Access> edit,
      Consumer<SharingNote> check,
      Refusal ifDomainsDiffer) {}

  /** A grant before and after a change. */
  record Result(Access before, Access after) {}

  /**
   * The notes that a change builds on.
   *
   * @param mayAdd whether the preparations for adding rights are done
   */
  private record Basis(SharingNote ownerNote, SharingNote granteeNote, boolean mayAdd) {}

  CompletionStage<Result> write(Request request) {
    return notes
        .current(request.owner())
        .thenCombine(
            notes.current(request.grantee()),
            (ownerNote, granteeNote) -> new Basis(ownerNote, granteeNote, false))
        .thenCompose(basis -> prepare(request, basis))
        .thenCompose(
            basis ->
                notes
                    .change(request.owner(), note -> apply(request, basis, note))
                    .thenCompose(changed -> finish(request, basis, changed)));
  }

  /** Refuses a note that has grown beyond a limit. */
  static SharingNote withinLimits(SharingNote note) {
    if (note.grantees().size() > Sharing.MAX_GRANTEES) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "an account can be shared with at most " + Sharing.MAX_GRANTEES + " others");
    }
    if (note.folderGrantCount() > Sharing.MAX_FOLDER_GRANTS) {
      throw new Refusal(
          Refusal.Code.LIMIT,
          "an account can have at most " + Sharing.MAX_FOLDER_GRANTS + " grants of single folders");
    }
    return note;
  }

  private CompletionStage<Basis> prepare(Request request, Basis basis) {
    request.check().accept(basis.ownerNote());
    Access before = grant(request, basis, basis.ownerNote());
    if (!addsRights(before, request.edit().apply(before))) {
      return CompletableFuture.completedStage(basis);
    }
    return requireAllowed(request)
        .thenCompose(allowed -> removedGranteesIfFull(basis.ownerNote(), request.grantee()))
        .thenCompose(
            removed ->
                notes.change(
                    request.owner(), current -> current.created().withoutGrantees(removed)))
        .thenCompose(
            ownerNote ->
                index
                    .add(request.owner(), request.grantee(), basis.granteeNote())
                    .thenApply(granteeNote -> new Basis(ownerNote.after(), granteeNote, true)))
        .thenCompose(
            prepared ->
                folders
                    .tree(request.owner())
                    .thenCombine(folders.tree(request.grantee()), (one, other) -> prepared));
  }

  private CompletionStage<Void> requireAllowed(Request request) {
    return principals
        .locate(request.grantee())
        .thenApply(
            found ->
                found
                    .map(LocatedAccount::account)
                    .orElseThrow(() -> Principals.noAccount(request.grantee())))
        .thenCompose(grantee -> principals.mayShare(request.owner(), grantee))
        .thenAccept(
            isAllowed -> {
              if (!isAllowed) {
                throw request.ifDomainsDiffer();
              }
            });
  }

  /** Grants to removed accounts are kept for an undelete, until their room is needed. */
  private CompletionStage<List<AccountId>> removedGranteesIfFull(
      SharingNote note, AccountId grantee) {
    boolean isFull =
        note.folderGrantCount() >= Sharing.MAX_FOLDER_GRANTS
            || (!note.hasGrantee(grantee) && note.grantees().size() >= Sharing.MAX_GRANTEES);
    return Stages.mapInBatches(
            isFull ? note.grantees() : List.of(),
            user ->
                principals
                    .locate(user)
                    .thenApply(found -> Optional.of(user).filter(any -> found.isEmpty())))
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }

  private static SharingNote apply(Request request, Basis basis, SharingNote note) {
    request.check().accept(note);
    Access before = grant(request, basis, note);
    Access after = request.edit().apply(before);
    if (after.equals(before)) {
      return note;
    }
    if (!addsRights(before, after)) {
      return note.withGrant(after, basis.granteeNote());
    }
    if (!basis.mayAdd() || note.incarnation() != basis.ownerNote().incarnation()) {
      throw new Refusal(Refusal.Code.UNAVAILABLE, "the grant was changed meanwhile; try again");
    }
    return withinLimits(note.withGrant(after, basis.granteeNote()));
  }

  private CompletionStage<Result> finish(
      Request request, Basis basis, SharingNoteStore.Changed changed) {
    Result result =
        new Result(grant(request, basis, changed.before()), grant(request, basis, changed.after()));
    // A revocation has succeeded even if the grantee's partition cannot be written.
    CompletionStage<?> indexed =
        result.after().isEmpty()
            ? index.removeIfUnused(request.owner(), request.grantee()).exceptionally(stale -> null)
            : index.confirm(request.owner(), request.grantee(), basis.granteeNote());
    return indexed.thenApply(done -> result);
  }

  private static Access grant(Request request, Basis basis, SharingNote note) {
    return note.grantTo(request.owner(), request.grantee(), basis.granteeNote());
  }

  private static boolean addsRights(Access before, Access after) {
    return (after.maySendAs() && !before.maySendAs())
        || !before.accountRights().has(after.accountRights())
        || after.folders().entrySet().stream()
            .anyMatch(folder -> !before.folderGrant(folder.getKey()).has(folder.getValue()));
  }
}
